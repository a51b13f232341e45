import type { Op } from '../../../../histories/op.ts';
import type { Moment } from '../../spec/script.ts';
import type { Nanos } from '../../world/nanos.ts';

/** Records the times of each host's invocations and completions, in order. */
export class OperationCounts {
  private readonly times = new Map<string, Nanos[]>();

  /** Records a history event. */
  note({ process, type, node, time }: Pick<Op, 'process' | 'type' | 'node' | 'time'>): void {
    if (process === 'nemesis' || node === undefined) return;
    this.of(node, type === 'invoke').push(time);
  }

  /** Counts a host's invocations if `haveBegun` is true, otherwise its completions. */
  count(host: string, haveBegun: boolean): number {
    return this.of(host, haveBegun).length;
  }

  /** Returns the time of the invocation or completion that a `Moment` refers to, or undefined if it has not happened yet. */
  timeOf({ host, begun, ended }: Moment & { readonly host: string }): Nanos | undefined {
    return this.of(host, begun !== undefined)[(begun ?? ended ?? 1) - 1];
  }

  private of(host: string, haveBegun: boolean): Nanos[] {
    const key = `${haveBegun} ${host}`;
    const times = this.times.get(key) ?? [];
    this.times.set(key, times);
    return times;
  }
}
