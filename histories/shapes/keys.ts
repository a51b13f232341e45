import type { Decoded } from '../decoder.ts';
import type { Columns } from '../history.ts';
import { History } from '../history.ts';
import { INFO, INVOKE, type Key, NEMESIS } from '../op.ts';
import { namesLocks } from './lock-names.ts';

/** A value that also says which object it is about. */
type Keyed = readonly [key: Key, value: unknown];

/** Ways in which values say it. */
const SAYINGS = {
  tuple: 'values look like independent tuples [key value] and are read as such',
  fields: 'values have a field "key" or "lock" which is used as the key of the operation',
  locks: 'acquire and release are called with names, each of which is read as a lock of its own',
} as const;

/**
 * The history with the keys that stand in its values, where they do, as in Jepsen's `independent`. This is decided here for all formats.
 * `tuples`: whether values are pairs `[key value]`; found out where absent.
 */
export function withKeys(read: Decoded, tuples?: boolean): Decoded {
  const { history, warnings } = read;
  if (tuples !== undefined) return tuples ? { ...read, history: liftKeys(history, tupleOrLockOf) } : read;
  const saying = sayingOf(history);
  if (saying === undefined) return read;
  const lifted = liftKeys(history, saying === 'fields' ? fieldsOf : tupleOrLockOf);
  return { ...read, history: lifted, warnings: [...warnings, { message: SAYINGS[saying] }] };
}

/** The history with a key for each lock that `acquire` and `release` are called with. */
export function withKeysOfLocks(history: History): History {
  return liftKeys(history, tupleOrLockOf);
}

function sayingOf(history: History): keyof typeof SAYINGS | undefined {
  const locks = namesLocks(history);
  if (locks !== false) return locks === true ? 'locks' : undefined;
  if (saysKeys(history, tupleOf)) return 'tuple';
  return saysKeys(history, fieldsOf) ? 'fields' : undefined;
}

/** `isCall`: whether it is the value of an invocation, which may name the key alone. */
type Reading = (value: unknown, f: string, isCall: boolean) => Keyed | undefined;

/**
 * Whether all calls of clients name their key, and some say nothing else, as a read does (`[key nil]`). That distinguishes them from
 * the `[old new]` of a cas and from registers that hold pairs, whose reads ask for nothing. Answers name the same key, or none of them does.
 */
function saysKeys(history: History, reading: Reading): boolean {
  const { process, type, pair, key } = history.columns;
  let asks = false;
  let repeated = 0;
  let bare = 0;
  for (let i = 0; i < history.length; i++) {
    if (process[i] === NEMESIS || (type[i] === INFO && pair[i]! < 0)) continue;
    const value = history.value(i);
    const f = history.fName(i);
    const isCall = type[i] === INVOKE;
    const keyed = reading(value, f, isCall);
    if (isCall || pair[i]! < 0) {
      if (key[i] !== -1 || keyed === undefined) return false;
      asks ||= isCall && (lacksPart(keyed[1]) || !Array.isArray(value) || value.length === 3);
    } else if (keyed !== undefined) {
      const [key, asked] = reading(history.value(pair[i]!), f, true) ?? [];
      if (key !== keyed[0]) return false;
      if (asked === null) repeated++;
    } else if (value !== null) bare++;
  }
  return asks && (repeated === 0 || bare === 0);
}

/** Whether something is to be filled in: all, one of two ids (`[nil 7]`, as in Jepsen's test of G2), or a read (`[[:r :x nil]]`). */
function lacksPart(value: unknown): boolean {
  return value === null || (Array.isArray(value) && value.some(lacksPart));
}

/** `[key value]`, of a cas also `[key old new]`; a read may name the key alone. */
function tupleOf(value: unknown, f: string, isCall: boolean): Keyed | undefined {
  const namesKey = isCall && (f === 'read' || f === 'get');
  if (!Array.isArray(value)) return namesKey && isKey(value) ? [value, null] : undefined;
  const [key, ...rest] = value as readonly unknown[];
  if (!isKey(key)) return undefined;
  if (rest.length === 1) return [key, rest[0]];
  if (rest.length === 2 && f === 'cas') return [key, rest];
  return rest.length === 0 && namesKey ? [key, null] : undefined;
}

/** A tuple like the others; a call for a lock may name that alone, too. */
function tupleOrLockOf(value: unknown, f: string, isCall: boolean): Keyed | undefined {
  return isCall && isOfLock(f) && isKey(value) ? [value, null] : tupleOf(value, f, isCall);
}

function isOfLock(f: string): boolean {
  return f === 'acquire' || f === 'release';
}

/** Names of the two values of a cas, as tools have them. */
const OLD = ['from', 'old', 'expected'];
const NEW = ['to', 'new', 'value'];

/** `{ key, value }`, of a cas `{ key, from, to }`, of a read `{ key }`, of a lock `{ key, ... }` or `{ lock, ... }`. */
function fieldsOf(value: unknown, f: string, isCall: boolean): Keyed | undefined {
  if (typeof value !== 'object' || value === null || Array.isArray(value)) return undefined;
  const fields = value as Readonly<Record<string, unknown>>;
  const { [isOfLock(f) && 'lock' in fields ? 'lock' : 'key']: key, ...rest } = fields;
  if (!isKey(key)) return undefined;
  const names = Object.keys(rest);
  if (names.length === 0) return isCall ? [key, null] : undefined;
  if (names.length === 1 && names[0] === 'value') return [key, rest.value];
  if (isOfLock(f)) return [key, rest];
  const [old, next] = [OLD, NEW].map((known) => names.find((name) => known.includes(name)));
  if (f !== 'cas' || names.length !== 2 || old === undefined || next === undefined) return undefined;
  return [key, [rest[old], rest[next]]];
}

function isKey(value: unknown): value is Key {
  return typeof value === 'string' || typeof value === 'number';
}

/** The history with the keys beside the values; an answer that names none has that of its call. */
function liftKeys(history: History, reading: Reading): History {
  const { columns } = history;
  const values = columns.values.slice();
  const key = columns.key.slice();
  const keyNames: Key[] = [];
  const ids = new Map<Key, number>();
  for (let i = 0; i < history.length; i++) {
    if (columns.process[i] === NEMESIS) continue;
    const keyed = reading(values[i], history.fName(i), columns.type[i] === INVOKE);
    if (keyed === undefined) continue;
    let id = ids.get(keyed[0]);
    if (id === undefined) {
      id = keyNames.push(keyed[0]) - 1;
      ids.set(keyed[0], id);
    }
    key[i] = id;
    values[i] = keyed[1];
  }
  return new History({ ...columns, values, key, keyNames } satisfies Columns);
}
