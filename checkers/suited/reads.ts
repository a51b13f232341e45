import type { History } from '../../histories/history.ts';
import { INFO, INVOKE, NEMESIS, OK } from '../../histories/op.ts';
import { identity } from '../history/identity.ts';
import { subkeysRead } from '../registers/subkeys.ts';

/**
 * The kind of data that the reads of a history return:
 * - `value`: the value of a register, which may be a list.
 * - `rows`: rows that were inserted one by one.
 * - `set`: rows that every write sets to one value.
 * - `subkeys`: the subkeys of a key.
 * - `balances`: the balances of accounts, if there are no writes.
 */
export type ReadKind = 'value' | 'rows' | 'set' | 'subkeys' | 'balances';

/**
 * Infers what the reads return from all results and written values. Returns two kinds if the history fits
 * both.
 */
export function inferReadKinds(history: History): readonly [ReadKind, ReadKind?] {
  const written = new Set<unknown>();
  const results: unknown[] = [];
  let areSubkeys = true;
  let hasLists = false;
  for (let i = 0; i < history.length; i++) {
    if (history.process[i] === NEMESIS) continue;
    const f = history.fName(i);
    const value = history.value(i);
    if (f === 'write' && history.type[i] === INVOKE) {
      written.add(identity(value));
      hasLists ||= Array.isArray(value);
    }
    if (f !== 'read' || history.type[i] !== OK || value === null) continue;
    results.push(value);
    const argument = history.pair[i]! < 0 ? null : history.value(history.pair[i]!);
    areSubkeys &&= subkeysRead({ argument, result: value }) !== undefined;
  }
  if (results.length === 0 || !results.every((result) => Array.isArray(result))) return ['value'];
  if (areSubkeys) return ['subkeys'];
  const lists = results.filter((result) => result.length > 0);
  if (written.size === 0 && areBalances(lists)) return ['balances', rowsOrSet(lists)];
  const asValue = lists.filter((result) => written.has(identity(result))).length;
  const asRows = lists.filter((result) => result.every((row: unknown) => written.has(identity(row)))).length;
  // If neither fits, the reads are faulty, so decide by the shape of the written values.
  if (asValue === 0 && asRows === 0) return [hasLists ? 'value' : rowsOrSet(lists)];
  if (asValue === 0) return [rowsOrSet(lists)];
  return asRows === 0 ? ['value'] : ['value', 'rows'];
}

/** Functions that write a value, and functions that read one. */
const WRITES = ['write', 'cas', 'add', 'broadcast', 'enqueue', 'push'];
const READS = ['read', 'dequeue', 'pop', 'drain'];

/**
 * Returns the types of the written and the read values if they have none in common, so that no checker can
 * relate them.
 */
export function unrelatedKinds(
  history: History,
): { readonly written: string; readonly read: string } | undefined {
  const written = new Set<string>();
  const read = new Set<string>();
  const elements = new Set<string>();
  for (let i = 0; i < history.length; i++) {
    if (history.process[i] === NEMESIS) continue;
    const f = history.fName(i);
    const value = history.value(i);
    if (history.type[i] === INVOKE && WRITES.includes(f))
      written.add(kindOf(f === 'cas' && Array.isArray(value) ? value[1] : value));
    if (history.type[i] !== OK || !READS.includes(f) || value === null) continue;
    // A drain that returns no list is malformed, which the checker reports.
    if (f === 'drain' && !Array.isArray(value)) continue;
    read.add(kindOf(value));
    for (const element of Array.isArray(value) ? value : []) elements.add(kindOf(element));
    // Stop early: the first result usually settles it.
    if ([...read, ...elements].some((kind) => written.has(kind))) return undefined;
  }
  const isRelated = [...read, ...elements].some((kind) => written.has(kind));
  // Empty lists are no evidence of a mismatch.
  if (written.size === 0 || isRelated || (elements.size === 0 && (read.size === 0 || read.has('lists'))))
    return undefined;
  const readTypes = elements.size > 0 ? elements : read;
  return { written: [...written].join(' and '), read: [...readTypes].join(' and ') };
}

function kindOf(value: unknown): string {
  if (Array.isArray(value)) return 'lists';
  if (value === null || typeof value === 'object') return 'objects';
  return typeof value === 'string' ? 'texts' : `${typeof value}s`;
}

/** Whether all reads are lists of numbers of the same length, as for a bank without recorded transfers. */
function areBalances(lists: readonly (readonly unknown[])[]): boolean {
  return (
    haveEqualLength(lists) &&
    lists.every((balances) => balances.every((balance) => typeof balance === 'number'))
  );
}

/**
 * Distinguishes `set` from `rows`. Rows that are set together give reads of equal length with repeated values, whereas
 * inserted rows are distinct.
 */
function rowsOrSet(lists: readonly (readonly unknown[])[]): ReadKind {
  const hasDuplicates = (rows: readonly unknown[]) => new Set(rows.map(identity)).size < rows.length;
  return haveEqualLength(lists) && lists.some(hasDuplicates) ? 'set' : 'rows';
}

function haveEqualLength(lists: readonly (readonly unknown[])[]): boolean {
  return new Set(lists.map(({ length }) => length)).size === 1;
}

/** Whether each key is written by at most one transaction, which writes nothing else, as in Jepsen's `long-fork`. */
export function writesKeysOnce(history: History): boolean {
  const written = new Set<unknown>();
  for (let i = 0; i < history.length; i++) {
    if (history.process[i] === NEMESIS || history.type[i] !== INVOKE) continue;
    const micros = history.value(i);
    const writes = Array.isArray(micros) ? micros.filter((micro) => micro?.[0] === 'w') : [];
    if (writes.length > 1 || writes.some(([, key]) => written.has(identity(key)))) return false;
    for (const [, key] of writes) written.add(identity(key));
  }
  return true;
}

/**
 * Detects reentrant use of a lock. `again`: some process acquired a lock that it already held. `balanced`:
 * such a process also released it the same number of times, which suggests a reentrant lock.
 */
export function reentersLock(history: History): { readonly again: boolean; readonly balanced: boolean } {
  const { process, type, pair, key } = history.columns;
  const holds = new Map<string, { depth: number; again: boolean }>();
  let again = false;
  let balanced = false;
  for (let i = 0; i < history.length; i++) {
    // An indeterminate release may have taken effect.
    const isDone = type[i] === OK || (type[i] === INFO && history.fName(i) === 'release');
    if (process[i] === NEMESIS || !isDone) continue;
    const holder = `${process[i]} ${key[pair[i]! < 0 ? i : pair[i]!]}`;
    const hold = holds.get(holder) ?? { depth: 0, again: false };
    holds.set(holder, hold);
    if (history.fName(i) === 'acquire') hold.depth++;
    else if (hold.depth > 0) hold.depth--;
    if (hold.depth > 1) again = hold.again = true;
    if (hold.depth > 0) continue;
    balanced ||= hold.again;
    hold.again = false;
  }
  return { again, balanced };
}
