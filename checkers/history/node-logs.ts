import type { History } from '../../histories/history.ts';
import type { Nanos } from '../../histories/op.ts';
import type { LogEntry } from '../checker.ts';
import { healingOf, nodeOfOperation } from './final-reads.ts';
import type { Operation } from './operations.ts';

/** The last log read from a node, which lists everything that the node did. */
export interface LastLog {
  readonly node: string;
  /** The successful `log` operation that returned it. */
  readonly read: Operation;
  /** Whether it was read long enough after all other operations and faults to count as complete. */
  readonly final: boolean;
  /** Whether it was read after all other operations and faults, but too soon to count as complete. */
  readonly early: boolean;
}

/** Returns references to the entries that match `isAbout` in the `log` operations among `ops`. */
export function entriesAbout(
  ops: readonly Operation[],
  isAbout: (entry: readonly unknown[]) => boolean,
): LogEntry[] {
  return [...new Set(ops)].flatMap(({ f, result, event }) =>
    f !== 'log'
      ? []
      : (result as readonly (readonly unknown[])[]).flatMap((entry, place) =>
          isAbout(entry) ? [{ event, place }] : [],
        ),
  );
}

/**
 * Returns each node's last successful `log`. A log is final if it was read at least `within` after the heal
 * and all other `ops`.
 */
export function lastLogs(history: History, ops: readonly Operation[], within: Nanos = 0): LastLog[] {
  const healing = healingOf(history);
  let quietFrom = healing.faulty ? Number.POSITIVE_INFINITY : healing.index;
  const last = new Map<string, Operation>();
  for (const op of ops) {
    if (op.f !== 'log') quietFrom = Math.max(quietFrom, op.begin, history.pair[op.begin]!);
    else if (op.outcome === 'ok') last.set(nodeOfOperation(op), op);
  }
  const earliestStart =
    (Number.isFinite(quietFrom) && quietFrom >= 0 ? history.time[quietFrom]! : 0) + within;
  return [...last].map(([node, read]) => {
    const isLateEnough = read.startTime >= earliestStart;
    return {
      node,
      read,
      final: read.begin > quietFrom && isLateEnough,
      early: read.begin > quietFrom && !isLateEnough,
    };
  });
}
