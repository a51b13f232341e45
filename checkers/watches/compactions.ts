import type { History } from '../../histories/history.ts';
import { MAINTENANCE_DONE } from '../../histories/maintenance-events.ts';
import { INVOKE, NEMESIS } from '../../histories/op.ts';
import type { WatchResult } from '../../histories/watch-operations.ts';
import type { Operation } from '../history/operations.ts';
import { REVISED, revisionOf } from './writes.ts';

/** A compaction that may have taken effect. The oldest revision that it keeps is between `minRevision` and `maxRevision`. */
interface Compaction {
  readonly begin: number;
  readonly minRevision: number;
  readonly maxRevision: number;
}

/** Hint for users whose store compacts automatically. */
export const UNRECORDED =
  "If the store compacts automatically, declare that by returning `autoCompaction: true` from your client's `watch` operation.";

/** The compactions in a history, by clients and by the nemesis. The revision of a nemesis's compaction is not recorded. */
export class Compactions {
  private readonly possible: Compaction[] = [];
  private readonly acknowledged: readonly Operation[];

  constructor(history: History, operations: readonly Operation[]) {
    const requests = operations.filter(({ f, outcome }) => f === 'compact' && outcome !== 'fail');
    this.acknowledged = requests.filter(({ outcome }) => outcome === 'ok');
    for (const { begin, argument } of requests)
      this.possible.push({ begin, minRevision: argument as number, maxRevision: argument as number });
    const succeeded = operations.filter(({ outcome }) => outcome === 'ok');
    if (succeeded.some(({ f, result }) => f === 'watch' && (result as WatchResult).autoCompaction))
      this.possible.push({ begin: -1, minRevision: 0, maxRevision: Number.POSITIVE_INFINITY });
    const revised = succeeded.filter(({ f }) => REVISED.includes(f));
    for (const [begin, done] of compactionsByNemesis(history)) {
      // A compaction cannot discard the revision of an operation that began after it ended.
      const later = revised.find((op) => op.begin > done);
      this.possible.push({
        begin,
        minRevision: 0,
        maxRevision: later === undefined ? Number.POSITIVE_INFINITY : revisionOf(later),
      });
    }
  }

  /** Whether a compaction other than `op` may have discarded a revision before `op` completed. */
  mayHaveDiscarded(revision: number, op: Operation): boolean {
    return this.possible.some(
      ({ begin, maxRevision }) => begin < op.end && begin !== op.begin && maxRevision > revision,
    );
  }

  /** Whether a compaction may have made this revision the oldest before `op` completed. */
  mayHaveKeptFrom(revision: number, op: Operation): boolean {
    return this.possible.some(
      ({ begin, minRevision, maxRevision }) =>
        begin < op.end && minRevision <= revision && revision <= maxRevision,
    );
  }

  /** Returns a compaction that had definitely discarded the revision when `op` began, if any. */
  thatDiscarded(revision: number, op: Operation): Operation | undefined {
    return this.acknowledged.find(({ end, argument }) => end < op.begin && (argument as number) > revision);
  }
}

/**
 * Returns the first and last event of each compaction by the nemesis. The last event is infinite unless the compaction
 * is known to have ended.
 */
function compactionsByNemesis(history: History): [begin: number, done: number][] {
  const all: [number, number][] = [];
  const running = new Map<string, [number, number][]>();
  for (let i = 0; i < history.length; i++) {
    if (history.process[i] !== NEMESIS) continue;
    const f = history.fName(i);
    const { operation = f, node = history.node(i) } = (history.value(i) ?? {}) as {
      operation?: string;
      node?: string;
    };
    if (!/compact/i.test(operation)) continue;
    const task = `${node} ${operation}`;
    const open = running.get(task) ?? [];
    if (history.type[i] === INVOKE) {
      all.push([i, Number.POSITIVE_INFINITY]);
      running.set(task, [...open, all.at(-1)!]);
    } else if (f === MAINTENANCE_DONE && open.length > 0)
      open.pop()![1] = open.length === 0 ? i : Number.POSITIVE_INFINITY;
  }
  return all;
}
