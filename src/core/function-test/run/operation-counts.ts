import type { Op } from '../../../../histories/op.ts';
import type { Moment } from '../../spec/script.ts';
import type { Nanos } from '../../world/nanos.ts';

/** Times at which the operations of each host have begun and ended, by their numbers. */
export class OperationCounts {
  private readonly times = new Map<string, Nanos[]>();

  /** Takes an event of the history. */
  note({ process, type, node, time }: Pick<Op, 'process' | 'type' | 'node' | 'time'>): void {
    if (process === 'nemesis' || node === undefined) return;
    this.of(node, type === 'invoke').push(time);
  }

  /** How many operations of a host have begun, or have ended. */
  count(host: string, haveBegun: boolean): number {
    return this.of(host, haveBegun).length;
  }

  /** When a moment came, by its operation; undefined: it has not come yet. */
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
