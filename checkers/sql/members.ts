import type { History } from '../../histories/history.ts';
import { FAIL, INVOKE } from '../../histories/op.ts';
import { malformed } from '../history/malformed.ts';
import type { MemberChange, Predicate, TransactionEvent } from './steps.ts';

/** A write to a row of the table of members. */
export interface MemberWrite {
  readonly f: 'insert' | 'update' | 'delete';
  /** The row's group afterwards; null after a delete. */
  readonly group: number | null;
  /** The first and the last event of its transaction. */
  readonly began: number;
  readonly event: number;
  readonly isAcknowledged: boolean;
  /** True if its transaction failed, or if it found no row to change. */
  readonly hadNoEffect: boolean;
}

/** A row with its writes: the insert, and possibly one update or delete. Version `n` is its state after `n` writes. */
export interface Member {
  readonly key: number;
  /** The first key of the statement that inserted it. */
  readonly batch: number;
  readonly writes: readonly MemberWrite[];
}

/** The result of a select in an acknowledged transaction. */
export interface Selection {
  readonly event: number;
  readonly predicate: Predicate;
  readonly keys: ReadonlySet<number>;
}

const EXPECTED_WRITES =
  'micro-operations that insert each member once, and delete it or change its group at most once';

/**
 * An index of the `members` table. Each row is inserted once and changed at most once, so its version order is known,
 * as in Elle's test of closed predicates.
 */
export class Members {
  private readonly rows = new Map<number, Member>();

  /** Throws `MalformedOp` if a row is inserted twice or changed twice. */
  constructor(history: History, events: readonly TransactionEvent[]) {
    const changes = new Map<number, MemberWrite>();
    for (const { event, isAcknowledged, steps } of outcomes(history, events)) {
      const began = history.type[event] === INVOKE || history.pair[event]! < 0 ? event : history.pair[event]!;
      const last = history.type[event] === INVOKE ? Math.max(event, history.pair[event]!) : event;
      const common = { began, event: last, isAcknowledged, hadNoEffect: history.type[last] === FAIL };
      for (const step of steps) {
        if (step[0] === 'insert')
          for (const [i, group] of step[2].entries()) {
            const key = step[1] + i;
            if (this.rows.has(key)) throw malformed(history, event, EXPECTED_WRITES);
            this.rows.set(key, { key, batch: step[1], writes: [{ ...common, f: 'insert', group }] });
          }
        else if (step[0] === 'update' || step[0] === 'delete') {
          if (changes.has(step[1])) throw malformed(history, event, EXPECTED_WRITES);
          const hadNoEffect = common.hadNoEffect || (isAcknowledged && !foundRow(step));
          changes.set(step[1], { ...common, f: step[0], group: step[2], hadNoEffect });
        }
      }
    }
    for (const [key, change] of changes) {
      const row = this.rows.get(key);
      if (row === undefined) continue;
      if (change.group === row.writes[0]!.group) throw malformed(history, change.event, EXPECTED_WRITES);
      this.rows.set(key, { ...row, writes: [...row.writes, change] });
    }
  }

  get(key: number): Member | undefined {
    return this.rows.get(key);
  }

  /** Returns the rows that may match a predicate: they are in its key range, and some write puts them into its group. */
  candidatesOf([low, high, group]: Predicate): Member[] {
    const keys =
      high - low >= this.rows.size
        ? [...this.rows.keys()].filter((key) => low <= key && key <= high)
        : Array.from({ length: high - low + 1 }, (_, i) => low + i);
    return keys
      .flatMap((key) => this.rows.get(key) ?? [])
      .filter(({ writes }) => writes.some((write) => write.group === group));
  }
}

/** Whether an update or a delete of an acknowledged transaction matched its row. */
export function foundRow(step: MemberChange): boolean {
  return step[3] !== false;
}

/** The versions of a row that explain why a select did or did not return it, oldest first. */
export function possibleVersions({ key, writes }: Member, { event, predicate, keys }: Selection): number[] {
  const matching = writes.findIndex(({ group }) => group === predicate[2]) + 1;
  if (keys.has(key)) return [matching];
  const nonMatching = writes.flatMap(({ hadNoEffect, began }, i) =>
    i + 1 === matching || hadNoEffect || began > event ? [] : [i + 1],
  );
  return [0, ...nonMatching];
}

/** Picks one event per transaction: its completion if it was acknowledged, and otherwise its invocation, if recorded. */
function outcomes(history: History, events: readonly TransactionEvent[]): TransactionEvent[] {
  const acknowledged = new Set(
    events.filter((transaction) => transaction.isAcknowledged).map(({ event }) => event),
  );
  return events.filter(({ event, isAcknowledged }) => {
    const other = history.pair[event]!;
    return isAcknowledged || other < 0 || (history.type[event] === INVOKE && !acknowledged.has(other));
  });
}
