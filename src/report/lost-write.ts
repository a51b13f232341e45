import { isDeepStrictEqual } from 'node:util';
import type { Anomaly } from '../../checkers/checker.ts';
import { operationsAbout, scalarsIn, subjectsOf } from '../../checkers/history/subjects.ts';
import type { History } from '../../histories/history.ts';
import { INVOKE, type Key, NEMESIS, OK } from '../../histories/op.ts';
import type { Nanos } from '../core/world/nanos.ts';
import { type ProofRow, rowAround } from './proof-row.ts';
import { eventOf, violationTime } from './violation-time.ts';

/** A write whose value is missing in a violation. Plain data. */
export interface LostWrite {
  /** The written value, or its most distinctive part. */
  readonly value: string;
  readonly key?: Key | undefined;
  /** The node that the client sent it to, if the history records that. */
  readonly node?: string | undefined;
  /** When its operation began and ended. Absent if a failed check names a value that no recorded operation wrote. */
  readonly operation?: { readonly start: Nanos; readonly end: Nanos } | undefined;
  /** Set if the client got no acknowledgement, for example after a timeout. */
  readonly isUnacknowledged?: true | undefined;
  /** The start of the last read that returned it. */
  readonly seen?: Nanos | undefined;
  /** The end of the first read or check that missed it. */
  readonly missed: Nanos;
  /** The node of that read, if it is known. */
  readonly missedOn?: string | undefined;
  /** Whether a checker found the loss. A failed check only names the value, which may be wrong in another way. */
  readonly isCertain: boolean;
}

const LOSS_KINDS: ReadonlySet<string> = new Set(['lost', 'lost-write', 'missing']);

/** Finds the lost write that a violation is about. Returns undefined if the violation is not about missing data. */
export function lostWriteOf(anomaly: Anomaly, history: History): LostWrite | undefined {
  const event = eventOf(anomaly, history);
  if (event !== undefined) return anomaly.kind === 'crashed' ? undefined : namedByCheck(event, history);
  const rows = anomaly.ops.filter((i) => history.process[i] !== NEMESIS).map((i) => rowAround(history, i));
  const { keys = anomaly.key === undefined ? undefined : [anomaly.key] } = anomaly;
  const isInvolved = (key: Key) => keys?.includes(key) ?? true;
  const violatedAt = violationTime(anomaly, history);
  if (!LOSS_KINDS.has(anomaly.kind) && !(anomaly.kind === 'lost-update' && rows.at(-1)?.f === 'read'))
    return lostAppend(rows, history, isInvolved);
  // Checkers list the operation that misses the write last.
  const write = rows
    .slice(0, -1)
    .flatMap((row) => writesIn(row, isInvolved))
    .at(-1);
  if (write === undefined) return undefined;
  const { f, asked, key } = write;
  const value = longest(scalarsIn(f === 'cas' && Array.isArray(asked) ? asked[1] : asked));
  if (value === undefined) return undefined;
  const witness = rows.at(-1)!;
  const reads = findReads(history, write, value, (read) => {
    if (read.f !== 'read' || read.key !== key) return undefined;
    if (Array.isArray(read.answered)) return read.answered;
    // A register misses a write only if it returns the older value. Any other value may be newer.
    const isOlder = isDeepStrictEqual(read.answered, olderValueOf(witness));
    return (f === 'write' || f === 'cas') && (isOlder || scalarsIn(read.answered).includes(value))
      ? [read.answered]
      : undefined;
  });
  const missed = Math.min(reads.missed ?? violatedAt, violatedAt);
  return { ...originOf(write), value, key, ...reads, missed, isCertain: true };
}

/** The value that a read or a compare-and-set found in a register. */
function olderValueOf({ f, asked, answered }: ProofRow): unknown {
  return f === 'cas' && Array.isArray(asked) ? asked[0] : answered;
}

/** The writes of an operation. A transaction counts only with its writes to the keys of the violation. */
function writesIn(row: ProofRow, isInvolved: (key: Key) => boolean): ProofRow[] {
  if (row.f !== 'txn') return row.f === 'read' ? [] : [row];
  return microOperations(row.asked)
    .filter(([f, key]) => (f === 'w' || f === 'append') && isInvolved(key))
    .map(([f, key, asked]) => ({ ...row, f, key, asked }));
}

/** Finds the write whose value a failed check or assertion names. */
function namedByCheck(event: number, history: History): LostWrite | undefined {
  const subjects = subjectsOf(history, event);
  const missed = history.time[event]!;
  const write = operationsAbout(history, event)
    .map((i) => rowAround(history, i))
    .find(({ outcome }) => outcome === 'ok');
  if (write === undefined)
    return subjects[0] === undefined ? undefined : { value: subjects[0], missed, isCertain: false };
  const value = longest(scalarsIn([write.key, write.asked]).filter((part) => subjects.includes(part)))!;
  // Omit the node: for an operation from `record`, it is the client's own host and not the server.
  return { operation: originOf(write).operation, value, missed, isCertain: false };
}

/** Finds an acknowledged append, among the transactions of a counterexample, that is missing from the last reads of its list. */
function lostAppend(
  rows: readonly ProofRow[],
  history: History,
  isInvolved: (key: Key) => boolean,
): LostWrite | undefined {
  for (const write of rows.filter(({ f, outcome }) => f === 'txn' && outcome === 'ok'))
    for (const [f, key, element] of microOperations(write.asked)) {
      if (f !== 'append' || !isInvolved(key)) continue;
      const value = String(element);
      const { missed, ...reads } = findReads(history, write, value, (read) => {
        const list = microOperations(read.answered).findLast((micro) => micro[0] === 'r' && micro[1] === key);
        return list && ((list[2] ?? []) as readonly unknown[]);
      });
      if (missed !== undefined) return { ...originOf(write), value, key, ...reads, missed, isCertain: false };
    }
  return undefined;
}

function microOperations(value: unknown): readonly (readonly [f: string, key: Key, value: unknown])[] {
  return Array.isArray(value) ? value.filter(Array.isArray).map(([f, key, part]) => [f, key, part]) : [];
}

/**
 * Finds the last read that returned a value (`seen`), and the first response of a later read that did not (`missed`). `elementsOf` returns the
 * elements that a read returned, or undefined if the operation is not a relevant read.
 */
function findReads(
  history: History,
  write: ProofRow,
  value: string,
  elementsOf: (read: ProofRow) => readonly unknown[] | undefined,
): Partial<Pick<LostWrite, 'seen' | 'missed' | 'missedOn'>> {
  let seen: Nanos | undefined;
  let miss: ProofRow | undefined;
  for (let i = history.length - 1; i > write.last && seen === undefined; i--) {
    if (history.type[i] !== INVOKE || history.type[history.pair[i]!] !== OK) continue;
    const read = rowAround(history, i);
    const elements = elementsOf(read);
    if (elements === undefined) continue;
    if (scalarsIn(elements).includes(value)) seen = read.start;
    else if (miss === undefined || read.last < miss.last) miss = read;
  }
  return {
    ...(seen !== undefined && { seen }),
    ...(miss && { missed: miss.end!, missedOn: miss.node }),
  };
}

function originOf({
  node,
  start,
  end = start,
  outcome,
}: ProofRow): Pick<LostWrite, 'node' | 'operation' | 'isUnacknowledged'> {
  return { node, operation: { start, end }, ...(outcome !== 'ok' && { isUnacknowledged: true }) };
}

function longest(texts: readonly string[]): string | undefined {
  return texts.filter((text) => text !== '').toSorted((a, b) => b.length - a.length)[0];
}
