import type { History } from '../../histories/history.ts';
import { INFO, INVOKE, NEMESIS, OK } from '../../histories/op.ts';
import { identity } from '../history/identity.ts';
import { subkeysRead } from '../registers/subkeys.ts';

/**
 * Relation of what is read to what was written: the `value` of a register, which may be a list; `rows` that were inserted one by one; rows that are all
 * `set` to one value; the `subkeys` of a key; `balances` of accounts, if nobody wrote. Two of them where the history fits both.
 */
export type Shown = 'value' | 'rows' | 'set' | 'subkeys' | 'balances';

/** Finds out what reads show, from all answers and all that was written. */
export function shownByReads(history: History): readonly [Shown, Shown?] {
  const written = new Set<unknown>();
  const answers: unknown[] = [];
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
    answers.push(value);
    const argument = history.pair[i]! < 0 ? null : history.value(history.pair[i]!);
    areSubkeys &&= subkeysRead({ argument, result: value }) !== undefined;
  }
  if (answers.length === 0 || !answers.every((answer) => Array.isArray(answer))) return ['value'];
  if (areSubkeys) return ['subkeys'];
  const lists = answers.filter((answer) => answer.length > 0);
  if (written.size === 0 && areBalances(lists)) return ['balances', rowsOrSet(lists)];
  const asValue = lists.filter((answer) => written.has(identity(answer))).length;
  const asRows = lists.filter((answer) => answer.every((row: unknown) => written.has(identity(row)))).length;
  // Where neither fits, something is wrong with the reads: then the shape of what was written decides.
  if (asValue === 0 && asRows === 0) return [hasLists ? 'value' : rowsOrSet(lists)];
  if (asValue === 0) return [rowsOrSet(lists)];
  return asRows === 0 ? ['value'] : ['value', 'rows'];
}

/** Functions that put a value somewhere, and those that show it. */
const WRITES = ['write', 'cas', 'add', 'broadcast', 'enqueue', 'push'];
const READS = ['read', 'dequeue', 'pop', 'drain'];

/** The kinds of values that were written and read, where the two have none in common: then no checker can relate them. */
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
    // Mostly the first answer shows it.
    if ([...read, ...elements].some((kind) => written.has(kind))) return undefined;
  }
  const isRelated = [...read, ...elements].some((kind) => written.has(kind));
  // An empty list shows nothing.
  if (written.size === 0 || isRelated || (elements.size === 0 && (read.size === 0 || read.has('lists'))))
    return undefined;
  const shown = elements.size > 0 ? elements : read;
  return { written: [...written].join(' and '), read: [...shown].join(' and ') };
}

function kindOf(value: unknown): string {
  if (Array.isArray(value)) return 'lists';
  if (value === null || typeof value === 'object') return 'objects';
  return typeof value === 'string' ? 'texts' : `${typeof value}s`;
}

/** As many numbers in each read, as of a bank of which the transfers were not recorded, or there were none. */
function areBalances(lists: readonly (readonly unknown[])[]): boolean {
  return (
    haveOneLength(lists) &&
    lists.every((balances) => balances.every((balance) => typeof balance === 'number'))
  );
}

/** Rows that are set together are as many in each read, and alike; rows that are inserted never are. */
function rowsOrSet(lists: readonly (readonly unknown[])[]): Shown {
  const hasEqual = (rows: readonly unknown[]) => new Set(rows.map(identity)).size < rows.length;
  return haveOneLength(lists) && lists.some(hasEqual) ? 'set' : 'rows';
}

function haveOneLength(lists: readonly (readonly unknown[])[]): boolean {
  return new Set(lists.map(({ length }) => length)).size === 1;
}

/** Whether each key is written in one transaction at most, which writes nothing else, as in Jepsen's `long-fork`. */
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
 * Whether some process got a lock that it held already (`again`), and whether one that did gave it back as often (`balanced`): then the lock is one that
 * may be got again.
 */
export function reentersLock(history: History): { readonly again: boolean; readonly balanced: boolean } {
  const { process, type, pair, key } = history.columns;
  const holds = new Map<string, { depth: number; again: boolean }>();
  let again = false;
  let balanced = false;
  for (let i = 0; i < history.length; i++) {
    // A release of unknown outcome may have given it back.
    const isDone = type[i] === OK || (type[i] === INFO && history.fName(i) === 'release');
    if (process[i] === NEMESIS || !isDone) continue;
    const holder = `${process[i]} ${key[pair[i]! < 0 ? i : pair[i]!]}`;
    const own = holds.get(holder) ?? { depth: 0, again: false };
    holds.set(holder, own);
    if (history.fName(i) === 'acquire') own.depth++;
    else if (own.depth > 0) own.depth--;
    if (own.depth > 1) again = own.again = true;
    if (own.depth > 0) continue;
    balanced ||= own.again;
    own.again = false;
  }
  return { again, balanced };
}
