import type { Fault, NodeId } from '../../core/faults/fault.ts';
import { killsProcess } from '../../core/faults/kinds.ts';
import type { CarryingMessage, FileCopy } from '../../core/world/data-trail.ts';
import type { Happening } from '../../core/world/happening.ts';
import type { Nanos } from '../../core/world/nanos.ts';

export type Message = CarryingMessage & { readonly time: Nanos; readonly node: NodeId };
export type Copy = FileCopy & { readonly node: NodeId };

export interface InjectedFault {
  readonly time: Nanos;
  readonly fault: Fault;
}

/** Collects the events of a trace that concern a followed value. */
export class Observations {
  readonly messages: Message[] = [];
  readonly faults: InjectedFault[] = [];
  private readonly byId = new Map<number, Copy>();

  readonly listen = (happening: Happening): void => {
    const { time } = happening;
    if (happening.what === 'fault' && happening.answer !== 'was dead')
      this.faults.push({ time, fault: happening.fault });
    if (happening.what !== 'data') return;
    const { node, data } = happening;
    if (data.kind === 'message') this.messages.push({ ...data, time, node });
    else this.byId.set(data.id, { ...data, node });
  };

  /** The copies of the value in files, oldest first. If no file visibly contained the value, returns the writes during its operation. */
  get copies(): Copy[] {
    const arrivals = this.messages.filter(({ isDelivered, isAmbiguous }) => isDelivered && isAmbiguous);
    const arrivalOn = (node: NodeId) =>
      (arrivals.find((entry) => entry.node === node) ?? arrivals[0])?.time ?? 0;
    const candidates = [...this.byId.values()].filter(({ node, written }) => written >= arrivalOn(node));
    return candidates.some(({ isMatch }) => isMatch)
      ? candidates.filter(({ isMatch }) => isMatch)
      : candidates;
  }

  /** The first kill or power loss of a node in a period. */
  crashOf(node: NodeId, from: Nanos, to: Nanos): InjectedFault | undefined {
    return this.faults.find((entry) => entry.time >= from && entry.time <= to && crashes(entry.fault, node));
  }

  /** The last matching fault at or before a time. */
  lastFault(time: Nanos, matches: (fault: Fault) => boolean): InjectedFault | undefined {
    return this.faults.findLast((entry) => entry.time <= time && matches(entry.fault));
  }
}

export function crashes(fault: Fault, node: NodeId): boolean {
  return killsProcess(fault.kind) && 'node' in fault && fault.node === node;
}

/** The final name of the file that holds a copy, after any rename. */
export function fileOf({ file, renamed }: FileCopy): string {
  return renamed?.to ?? file;
}
