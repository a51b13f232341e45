import { isDeepStrictEqual } from 'node:util';
import type { History } from '../../histories/history.ts';
import type { PollResult, Revised } from '../../histories/watch-operations.ts';
import { describeOp, formatValue } from '../history/describe.ts';
import { groupBy, type Operation } from '../history/operations.ts';
import { type Phrase, phrase } from '../history/phrase.ts';

/** A change of one key, and the operation that shows it: the acknowledged write, or else a poll. */
export interface Change {
  readonly revision: number;
  readonly key: string;
  /** Null for a deletion. */
  readonly value: unknown;
  readonly witness: Operation;
}

/** The changes that a history shows. Writes with an unknown outcome are among them only if a watch has reported them. */
export class ChangeLog {
  /** Pairs of different changes with the same revision, one pair per revision. */
  readonly conflicts: (readonly [Change, Change])[] = [];
  private readonly all: readonly Change[];
  private readonly byKey: ReadonlyMap<string, readonly Change[]>;

  constructor(operations: readonly Operation[]) {
    const byRevision = new Map<number, Change>();
    const contested = new Set<number>();
    const succeeded = operations.filter(({ outcome }) => outcome === 'ok');
    for (const change of [...succeeded.flatMap(acknowledged), ...succeeded.flatMap(reported)]) {
      const known = byRevision.get(change.revision);
      if (known === undefined) byRevision.set(change.revision, change);
      else if (!isSame(known, change) && !contested.has(change.revision)) {
        contested.add(change.revision);
        this.conflicts.push([known, change]);
      }
    }
    this.all = [...byRevision.values()].sort((a, b) => a.revision - b.revision);
    this.byKey = groupBy(this.all, ({ key }) => key);
  }

  /** The first change after this revision, of one key or (null) of any. */
  after(revision: number, key: string | null): Change | undefined {
    const changes = key === null ? this.all : (this.byKey.get(key) ?? []);
    return changes[countUpTo(changes, revision)];
  }

  /** Whether a revision after `from`, up to `to`, has no known change. */
  hasGap(from: number, to: number): boolean {
    return countUpTo(this.all, to) - countUpTo(this.all, from) < to - from;
  }

  /** The last change of a key up to this revision. */
  upTo(revision: number, key: string): Change | undefined {
    const changes = this.byKey.get(key) ?? [];
    return changes[countUpTo(changes, revision) - 1];
  }
}

/** `the deletion of "k1" at revision 7, shown by process 2's delete("k1") ...` */
export function describeChange(history: History, { revision, key, value, witness }: Change): Phrase {
  const what = value === null ? 'the deletion of' : `the write of ${formatValue(value)} to`;
  return phrase`${what} ${formatValue(key)} at revision ${revision}, shown by ${describeOp(history, witness.event)}`;
}

/** The value that a `put` writes. */
export function writtenBy({ argument }: Operation): unknown {
  return (argument as { readonly value?: unknown } | null)?.value;
}

function acknowledged(op: Operation): Change[] {
  if (op.f !== 'put' && op.f !== 'delete') return [];
  const { revision, deleted } = op.result as Revised;
  if (op.f === 'delete' && !deleted) return [];
  return [{ revision, key: String(op.key), value: op.f === 'put' ? writtenBy(op) : null, witness: op }];
}

function reported(op: Operation): Change[] {
  if (op.f !== 'poll') return [];
  return (op.result as PollResult).messages
    .flatMap((message) => ('events' in message ? message.events : []))
    .map(([revision, key, value]) => ({ revision, key, value, witness: op }));
}

/** Two acknowledged writes are never the same change, even if both delete one key. */
function isSame(known: Change, other: Change): boolean {
  return other.witness.f === 'poll' && known.key === other.key && isDeepStrictEqual(known.value, other.value);
}

function countUpTo(changes: readonly Change[], revision: number): number {
  let [low, high] = [0, changes.length];
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (changes[middle]!.revision <= revision) low = middle + 1;
    else high = middle;
  }
  return low;
}
