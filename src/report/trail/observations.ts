import type { NodeId } from '../../core/faults/fault.ts';
import { killsProcess } from '../../core/faults/kinds.ts';
import type { CarryingMessage, FileCopy } from '../../core/world/data-trail.ts';
import type { Happening } from '../../core/world/happening.ts';
import type { Nanos } from '../../core/world/nanos.ts';

export type Message = CarryingMessage & { readonly time: Nanos; readonly node: NodeId };
export type Copy = FileCopy & { readonly node: NodeId };

export interface InjectedFault {
  readonly time: Nanos;
  readonly kind: string;
  /** Absent for a fault of the network. */
  readonly node?: NodeId | undefined;
}

/** Collects the events of a trace that concern a followed value. */
export class Observations {
  readonly messages: Message[] = [];
  private readonly faults: InjectedFault[] = [];
  private readonly byId = new Map<number, Copy>();

  readonly listen = (happening: Happening): void => {
    const { time } = happening;
    if (happening.what === 'fault' && happening.answer !== 'was dead' && 'node' in happening.fault)
      this.faults.push({ time, kind: happening.fault.kind, node: happening.fault.node });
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
    return this.faults.find(
      (fault) => fault.node === node && fault.time >= from && fault.time <= to && killsProcess(fault.kind),
    );
  }

  /** The last fault of a matching kind on a node, at or before a time. */
  lastFault(node: NodeId, time: Nanos, matches: (kind: string) => boolean): InjectedFault | undefined {
    return this.faults.findLast((fault) => fault.node === node && fault.time <= time && matches(fault.kind));
  }
}

/** The copy that lasted longest. There must be at least one. */
export function lastToGo(copies: readonly Copy[]): Copy {
  const endOf = ({ gone }: Copy) => gone?.time ?? Number.POSITIVE_INFINITY;
  return copies.reduce((best, copy) => (endOf(copy) > endOf(best) ? copy : best));
}

/** The final name of the file that holds a copy, after any rename. */
export function fileOf({ file, renamed }: FileCopy): string {
  return renamed?.to ?? file;
}
