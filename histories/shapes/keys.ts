import type { Decoded } from '../decoder.ts';
import type { Columns } from '../history.ts';
import { History } from '../history.ts';
import { INFO, INVOKE, type Key, NEMESIS } from '../op.ts';
import { namesLocks } from './lock-names.ts';

/** A value split into its key and the remainder. */
type Keyed = readonly [key: Key, value: unknown];

/** The ways in which values can contain keys, each with its warning. */
const KEY_STYLES = {
  tuple: 'values look like independent tuples [key value] and are read as such',
  fields: 'values have a field "key" or "lock" which is used as the key of the operation',
  locks: 'acquire and release are called with names; each name is treated as a separate lock',
} as const;

/**
 * Moves keys out of the values, for histories such as those of Jepsen's `independent`, in any file format. `tuples` says whether
 * values are `[key value]` pairs; by default this is detected.
 */
export function withKeys(read: Decoded, tuples?: boolean): Decoded {
  const { history, warnings } = read;
  if (tuples === false) return read;
  const style = tuples ? 'tuple' : detectKeyStyle(history);
  if (style === undefined) return read;
  const lifted = liftKeys(history, style === 'fields' ? fieldsOf : tupleOrLockOf);
  const mismatch = style === 'locks' ? undefined : keyMismatchIn(lifted);
  if (mismatch !== undefined && !tuples)
    return {
      ...read,
      warnings: [
        ...warnings,
        { message: `values seem to contain keys, but are read without them: ${mismatch}` },
      ],
    };
  const message = tuples ? mismatch : KEY_STYLES[style];
  return {
    ...read,
    history: lifted,
    warnings: message === undefined ? warnings : [...warnings, { message }],
  };
}

/** Describes the first completion that has another key than its invocation. */
function keyMismatchIn(history: History): string | undefined {
  const { key, pair, keyNames } = history.columns;
  const end = pair.findIndex(
    (begin, i) => begin >= 0 && begin < i && key[i] !== key[begin] && key[i]! >= 0 && key[begin]! >= 0,
  );
  if (end < 0) return undefined;
  const [completed, invoked] = [end, pair[end]!].map((i) => JSON.stringify(keyNames[key[i]!]));
  return `event ${history.number(end)} has the key ${completed}, but its invocation has the key ${invoked}`;
}

/** Uses the argument of each `acquire` and `release` as its key. */
export function withKeysOfLocks(history: History): History {
  return liftKeys(history, tupleOrLockOf);
}

function detectKeyStyle(history: History): keyof typeof KEY_STYLES | undefined {
  const locks = namesLocks(history);
  if (locks !== false) return locks === true ? 'locks' : undefined;
  if (containsKeys(history, tupleOf)) return 'tuple';
  return containsKeys(history, fieldsOf) ? 'fields' : undefined;
}

/** Extracts a key from a value. `isCall` is true for an invocation, whose value may be only the key. */
type KeyExtractor = (value: unknown, f: string, isCall: boolean) => Keyed | undefined;

/**
 * Whether the values contain keys. Every client invocation must contain a key, and at least one must contain nothing else, as a
 * read does (`[key nil]`). That distinguishes keys from the `[old new]` of a cas, and from registers that hold pairs, whose
 * reads have no argument. Completions must either all have a key, or all omit it. If they have one, some completion must repeat
 * the key of its invocation or belong to a read; otherwise the pairs are ordinary arguments and results.
 */
function containsKeys(history: History, extract: KeyExtractor): boolean {
  const { process, type, pair, key } = history.columns;
  let hasKeyOnlyCall = false;
  let repeated = 0;
  let bare = 0;
  let hasKeyedCompletion = false;
  let isKeyConfirmed = false;
  for (let i = 0; i < history.length; i++) {
    if (process[i] === NEMESIS || (type[i] === INFO && pair[i]! < 0)) continue;
    const value = history.value(i);
    const f = history.fName(i);
    const isCall = type[i] === INVOKE;
    const keyed = extract(value, f, isCall);
    if (isCall || pair[i]! < 0) {
      if (key[i] !== -1 || keyed === undefined) return false;
      hasKeyOnlyCall ||= isCall && (hasPlaceholder(keyed[1]) || !Array.isArray(value) || value.length === 3);
    } else if (keyed !== undefined) {
      const [invokedKey, argument] = extract(history.value(pair[i]!), f, true) ?? [];
      hasKeyedCompletion = true;
      isKeyConfirmed ||= invokedKey === keyed[0] || isRead(f);
      if (argument === null) repeated++;
    } else if (value !== null) bare++;
  }
  return hasKeyOnlyCall && (repeated === 0 || bare === 0) && (isKeyConfirmed || !hasKeyedCompletion);
}

function isRead(f: string): boolean {
  return f === 'read' || f === 'get';
}

/** Whether a value has a null placeholder: the whole value, one of two IDs (`[nil 7]`, in Jepsen's G2 test), or a read (`[[:r :x nil]]`). */
function hasPlaceholder(value: unknown): boolean {
  return value === null || (Array.isArray(value) && value.some(hasPlaceholder));
}

/** Extracts the key from `[key value]`, or from `[key old new]` for a cas. A read may give only the key. */
function tupleOf(value: unknown, f: string, isCall: boolean): Keyed | undefined {
  const namesKey = isCall && isRead(f);
  if (!Array.isArray(value)) return namesKey && isKey(value) ? [value, null] : undefined;
  const [key, ...rest] = value as readonly unknown[];
  if (!isKey(key)) return undefined;
  if (rest.length === 1) return [key, rest[0]];
  if (rest.length === 2 && f === 'cas') return [key, rest];
  return rest.length === 0 && namesKey ? [key, null] : undefined;
}

/** Like `tupleOf`, but a lock invocation may also give only the key. */
function tupleOrLockOf(value: unknown, f: string, isCall: boolean): Keyed | undefined {
  return isCall && isLockFunction(f) && isKey(value) ? [value, null] : tupleOf(value, f, isCall);
}

function isLockFunction(f: string): boolean {
  return f === 'acquire' || f === 'release';
}

/** Field names that tools use for the two values of a cas. */
const OLD_VALUE_FIELDS = ['from', 'old', 'expected'];
const NEW_VALUE_FIELDS = ['to', 'new', 'value'];

/** Extracts the key from `{ key, value }`, `{ key, from, to }` (cas), `{ key }` (read), or `{ key, ... }` or `{ lock, ... }` (lock). */
function fieldsOf(value: unknown, f: string, isCall: boolean): Keyed | undefined {
  if (typeof value !== 'object' || value === null || Array.isArray(value)) return undefined;
  const fields = value as Readonly<Record<string, unknown>>;
  const { [isLockFunction(f) && 'lock' in fields ? 'lock' : 'key']: key, ...rest } = fields;
  if (!isKey(key)) return undefined;
  const names = Object.keys(rest);
  if (names.length === 0) return isCall ? [key, null] : undefined;
  if (names.length === 1 && names[0] === 'value') return [key, rest.value];
  if (isLockFunction(f)) return [key, rest];
  const [old, next] = [OLD_VALUE_FIELDS, NEW_VALUE_FIELDS].map((aliases) =>
    names.find((name) => aliases.includes(name)),
  );
  if (f !== 'cas' || names.length !== 2 || old === undefined || next === undefined) return undefined;
  return [key, [rest[old], rest[next]]];
}

function isKey(value: unknown): value is Key {
  return typeof value === 'string' || typeof value === 'number';
}

/** Moves the keys from the values to the key column. A completion without a key belongs to the key of its invocation. */
function liftKeys(history: History, extract: KeyExtractor): History {
  const { columns } = history;
  const values = columns.values.slice();
  const key = columns.key.slice();
  const keyNames: Key[] = [];
  const ids = new Map<Key, number>();
  for (let i = 0; i < history.length; i++) {
    if (columns.process[i] === NEMESIS) continue;
    const keyed = extract(values[i], history.fName(i), columns.type[i] === INVOKE);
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
