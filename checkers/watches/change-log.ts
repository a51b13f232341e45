import { isDeepStrictEqual } from 'node:util';
import type { History } from '../../histories/history.ts';
import type { PollResult, WatchEvent } from '../../histories/watch-operations.ts';
import { firstIndex } from '../../src/core/binary-search.ts';
import { formatValue, nameOp } from '../history/describe.ts';
import { groupBy, type Operation } from '../history/operations.ts';
import { type Phrase, phrase } from '../history/phrase.ts';
import { idOf, revisionOf, writesMadeBy } from './writes.ts';

/** A change of one key, and the operation that shows it: the acknowledged write, or else a poll. */
export interface Change {
  readonly revision: number;
  readonly key: string;
  /** The new value, or null for a deletion. */
  readonly value: unknown;
  readonly witness: Operation;
}

/** The changes that a history shows. A write with an unknown outcome is included only if a watch has reported it. */
export class ChangeLog {
  /** Pairs of changes that have the same revision but not the same writer, one pair per revision. */
  readonly conflicts: (readonly [Change, Change])[] = [];
  /** Pairs of changes that write one value at two revisions. */
  readonly repeats: (readonly [Change, Change])[] = [];
  /** The writes with an unknown outcome, except those whose revision a watch has revealed. */
  readonly indeterminate: readonly Operation[];
  /** The revisions with a known change, in ascending order. */
  readonly revisions: readonly number[];
  private readonly all: readonly Change[];
  private readonly byKey: ReadonlyMap<string, readonly Change[]>;
  private readonly byRevision = new Map<number, Change[]>();
  private readonly contested = new Set<number>();
  /** The operations that may have made each change, by `idOf`, in the order of invocation. */
  private readonly writers = new Map<string, Operation[]>();
  /** The change that wrote each value, by `idOf`. */
  private readonly located = new Map<string, Change>();
  /** The revisions whose changes are all known, in ascending order. */
  private readonly complete: readonly number[];

  constructor(operations: readonly Operation[]) {
    for (const op of operations)
      for (const [key, value] of writesMadeBy(op)) {
        const id = idOf(key, value);
        if (!this.writers.has(id)) this.writers.set(id, []);
        this.writers.get(id)!.push(op);
      }
    const succeeded = operations.filter(({ outcome }) => outcome === 'ok');
    for (const witness of succeeded)
      for (const [key, value] of writesMadeBy(witness))
        this.add({ revision: revisionOf(witness), key, value, witness });
    for (const witness of succeeded)
      for (const [revision, key, value] of eventsOf(witness)) this.add({ revision, key, value, witness });
    this.revisions = [...this.byRevision.keys()].sort((a, b) => a - b);
    for (const revision of this.revisions) this.inferSiblings(revision);
    this.all = this.revisions.flatMap((revision) => this.at(revision));
    this.byKey = groupBy(this.all, ({ key }) => key);
    this.complete = this.revisions.filter((revision) => this.isComplete(revision));
    this.indeterminate = operations.filter(
      (op) => op.outcome === 'info' && writesMadeBy(op).length > 0 && this.revisionOfWriter(op) === undefined,
    );
  }

  /** The keys with a known change. */
  get keys(): string[] {
    return [...this.byKey.keys()];
  }

  /** The changes of `key`, or of all keys if it is null, in revision order. */
  of(key: string | null): readonly Change[] {
    return key === null ? this.all : (this.byKey.get(key) ?? []);
  }

  at(revision: number): readonly Change[] {
    return this.byRevision.get(revision) ?? [];
  }

  /** The first change after `revision`, of `key` or, if it is null, of any key. */
  after(revision: number, key: string | null): Change | undefined {
    const changes = this.of(key);
    return changes[countUpTo(changes, revision)];
  }

  /** The last change of a key up to this revision. */
  upTo(revision: number, key: string): Change | undefined {
    const changes = this.of(key);
    return changes[countUpTo(changes, revision) - 1];
  }

  /** Whether a revision after `from`, up to `to`, may have an unknown change. */
  hasGap(from: number, to: number): boolean {
    return countUpTo(this.complete, to) - countUpTo(this.complete, from) < to - from;
  }

  /** The number of revisions after `from`, up to `to`, without any known change. */
  unknownIn(from: number, to: number): number {
    return to - from - (countUpTo(this.revisions, to) - countUpTo(this.revisions, from));
  }

  /** The operations that may have made this change, in the order of invocation. */
  writersOf(key: string, value: unknown): readonly Operation[] {
    return this.writers.get(idOf(key, value)) ?? [];
  }

  /** The revision of a write with an unknown outcome, if a watch has reported one of its values. */
  revisionOfWriter(op: Operation): number | undefined {
    return writesMadeBy(op).flatMap(([key, value]) => this.located.get(idOf(key, value)) ?? [])[0]?.revision;
  }

  private add(change: Change): void {
    const { revision, key, value, witness } = change;
    const known = this.at(revision);
    const isReported = witness.f === 'poll';
    if (isReported && known.some((one) => one.key === key && isDeepStrictEqual(one.value, value))) return;
    const [first] = known;
    if (first !== undefined) {
      const isSameWriter = isReported
        ? first.witness.f === 'poll' && this.batchesOf([...known, change]).length > 0
        : first.witness === witness;
      if (!isSameWriter) {
        if (!this.contested.has(revision)) this.conflicts.push([first, change]);
        this.contested.add(revision);
        return;
      }
    }
    this.byRevision.set(revision, [...known, change]);
    if (value === null || this.writersOf(key, value).length !== 1) return;
    const earlier = this.located.get(idOf(key, value));
    if (earlier === undefined) this.located.set(idOf(key, value), change);
    else this.repeats.push([earlier, change]);
  }

  /** The batches with an unknown outcome that may have made all of these changes. */
  private batchesOf(changes: readonly Change[]): Operation[] {
    return changes
      .map(({ key, value }) => this.writersOf(key, value))
      .reduce((common, writers) => common.filter((op) => writers.includes(op)))
      .filter(({ f, outcome }) => f === 'batch' && outcome === 'info');
  }

  /** A batch is atomic, so one of its values reveals the revision of the others. */
  private inferSiblings(revision: number): void {
    const known = this.at(revision);
    const written = known.find(({ key, value }) => value !== null && this.writersOf(key, value).length === 1);
    if (written?.witness.f !== 'poll') return;
    for (const batch of this.batchesOf(known))
      for (const [key, value] of writesMadeBy(batch))
        if (value !== null) this.add({ ...written, key, value });
  }

  private isComplete(revision: number): boolean {
    const known = this.at(revision);
    if (known[0]!.witness.f !== 'poll') return true;
    const isKnown = (key: string): boolean => known.some((change) => change.key === key);
    return this.batchesOf(known).every((batch) => writesMadeBy(batch).every(([key]) => isKnown(key)));
  }
}

/** `the deletion of "k1" at revision 7` */
export function describeChange({ revision, key, value }: Change): string {
  const what = value === null ? 'the deletion of' : `the write of ${formatValue(value)} to`;
  return `${what} ${formatValue(key)} at revision ${revision}`;
}

/** A sentence that names the operation that shows a change. */
export function changeEvidence(history: History, { witness }: Change): Phrase {
  return phrase`${nameOp(history, witness.event)} ${witness.f === 'poll' ? 'reported' : 'made'} that change.`;
}

/** The events that a successful operation delivered. */
export function eventsOf({ f, result }: Operation): WatchEvent[] {
  if (f !== 'poll') return [];
  return (result as PollResult).messages.flatMap((message) => ('events' in message ? message.events : []));
}

function countUpTo(sorted: readonly (Change | number)[], revision: number): number {
  return firstIndex(0, sorted.length, (i) => {
    const one = sorted[i]!;
    return (typeof one === 'number' ? one : one.revision) > revision;
  });
}
