import type { Entry } from './entry.ts';

/** The in-memory log: the entries after `baseIndex`. Earlier ones are in the snapshot. Indexes start at 1. */
export interface Log {
  baseIndex: number;
  /** The term of the entry at `baseIndex`. */
  baseTerm: number;
  entries: Entry[];
}

/** A log that begins after the entry at `baseIndex`. */
export function emptyLog(baseIndex = 0, baseTerm = 0): Log {
  return { baseIndex, baseTerm, entries: [] };
}

/** The index of the last entry, or `baseIndex` if the log is empty. */
export function lastIndex(log: Log): number {
  return log.baseIndex + log.entries.length;
}

/** The term of the last entry, or 0 if the log has never had an entry. */
export function lastTerm(log: Log): number {
  const { entries } = log;
  return entries.length === 0 ? log.baseTerm : entries[entries.length - 1]!.term;
}

/** The term of the entry at `index`, or -1 if that entry is compacted or does not exist yet. */
export function termAt(log: Log, index: number): number {
  if (index === log.baseIndex) return log.baseTerm;
  return log.entries[index - log.baseIndex - 1]?.term ?? -1;
}

/** The entry at `index`, which the log must have. */
export function entryAt(log: Log, index: number): Entry {
  return log.entries[index - log.baseIndex - 1]!;
}

/** At most `limit` entries from `index` on. */
export function entriesFrom(log: Log, index: number, limit: number): readonly Entry[] {
  const from = index - log.baseIndex - 1;
  return log.entries.slice(from, from + limit);
}

/** Removes the entry at `index` and all after it. */
export function truncateFrom(log: Log, index: number): void {
  log.entries.length = Math.max(0, index - log.baseIndex - 1);
}

/** Discards the entries up to `index`, which must be in the log and covered by a snapshot. */
export function compactTo(log: Log, index: number): void {
  if (index <= log.baseIndex) return;
  log.baseTerm = termAt(log, index);
  log.entries = log.entries.slice(index - log.baseIndex);
  log.baseIndex = index;
}

/** Discards all entries. The log then starts after `index`. */
export function restartLog(log: Log, index: number, term: number): void {
  log.baseIndex = index;
  log.baseTerm = term;
  log.entries = [];
}

/** The first index after the base whose entry has the same term as the entry at `index`. */
export function firstOfTerm(log: Log, index: number): number {
  const term = termAt(log, index);
  let first = index;
  while (first > log.baseIndex + 1 && termAt(log, first - 1) === term) first--;
  return first;
}

/** The last index of an entry of `term`, or 0 if the log has none. */
export function lastOfTerm(log: Log, term: number): number {
  let index = lastIndex(log);
  while (index > log.baseIndex && termAt(log, index) > term) index--;
  return termAt(log, index) === term ? index : 0;
}
