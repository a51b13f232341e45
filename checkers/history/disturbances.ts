import type { History } from '../../histories/history.ts';
import type { Nanos } from '../../histories/op.ts';
import { destroys, findFaultDeclaration } from '../../src/core/faults/kinds.ts';
import { type FaultSpan, faultsOf } from './fault-spans.ts';

/** The longest retransmission timeout of Linux's TCP. */
const MAX_BACKOFF: Nanos = 120e9;

/** A fault, with the interval during which it can delay a server. */
export interface Disturbance extends FaultSpan {
  /** The time at which its effect ends, which may be later than its repair. */
  readonly until: Nanos;
  /** Whether it kills the node's processes, which lose their connections and memory. */
  readonly kills: boolean;
}

export function damagesFiles({ kind }: FaultSpan): boolean {
  return destroys(kind, 'data');
}

/** The faults of a history, in the order of their injection. */
export function disturbancesOf(history: History): Disturbance[] {
  return faultsOf(history).spans.map((span) => {
    const { kind, begin, end } = span;
    // Histories from other tools have their own names for kills.
    const kills = destroys(kind, 'memory') || kind.endsWith('kill');
    // Damage to files is never repaired.
    if (damagesFiles(span)) return { ...span, until: Number.POSITIVE_INFINITY, kills };
    // TCP doubles its retransmission timeout, so after a partition heals, a connection can stay silent for as long as the
    // partition lasted.
    const backoff =
      kind.startsWith('network/') || findFaultDeclaration(kind) === undefined
        ? Math.min(end - begin, MAX_BACKOFF)
        : 0;
    return { ...span, until: end + backoff, kills };
  });
}
