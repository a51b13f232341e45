import type { Op } from '../../../../histories/op.ts';
import type { Moment } from '../../spec/script.ts';
import type { Nanos } from '../../world/nanos.ts';

/** Records the times of each host's invocations and completions, in order. */
export class OperationCounts {
  private readonly times = new Map<string, Nanos[]>();

  /** Records a history event. */
  note({ process, type, node, time }: Pick<Op, 'process' | 'type' | 'node' | 'time'>): void {
    if (process === 'nemesis' || node === undefined) return;
    this.timesOf(node, type === 'invoke').push(time);
  }

  /** Counts a host's invocations if `isInvocation` is true, otherwise its completions. */
  count(host: string, isInvocation: boolean): number {
    return this.timesOf(host, isInvocation).length;
  }

  /** Returns the time of the invocation or completion that a `Moment` refers to, or undefined if it has not happened yet. */
  timeOf({ host, begun, ended }: Moment & { readonly host: string }): Nanos | undefined {
    return this.timesOf(host, begun !== undefined)[(begun ?? ended ?? 1) - 1];
  }

  private timesOf(host: string, isInvocation: boolean): Nanos[] {
    const key = `${isInvocation} ${host}`;
    const times = this.times.get(key) ?? [];
    this.times.set(key, times);
    return times;
  }
}
