import type { Decoded } from '../decoder.ts';
import { History } from '../history.ts';
import { NEMESIS } from '../op.ts';

/** Synonyms of the standard function names, by kind of object. Only one of these tables is applied to a history. */
const SYNONYMS: readonly Readonly<Record<string, string>>[] = [
  { r: 'read', w: 'write' },
  { get: 'read', set: 'write', 'compare-and-set': 'cas', 'compare-and-swap': 'cas', compareandset: 'cas' },
  { lock: 'acquire', unlock: 'release' },
  { push_back: 'enqueue', pop_front: 'dequeue' },
];

/** The standard function names, by kind of object. */
const STANDARD_NAMES: readonly (readonly string[])[] = [
  ['read', 'write', 'cas'],
  ['get', 'put', 'append'],
  ['acquire', 'release', 'write'],
  ['add', 'remove', 'contains', 'read'],
  ['enqueue', 'dequeue', 'drain'],
  ['push', 'pop'],
  ['transfer', 'read'],
  ['txn'],
];

/** Renames the clients' functions to their standard names, for example `GET` and `SET` to `read` and `write`. */
export function withStandardNames(read: Decoded): Decoded {
  const { history, warnings } = read;
  const actual = clientFunctions(history);
  const standard = standardNames(actual);
  const changed = actual.filter((name) => standard !== undefined && standard.get(name) !== name);
  if (changed.length === 0) return read;
  const fNames = history.fNames.map((name) => standard!.get(name) ?? name);
  if (new Set(fNames).size < fNames.length) return read;
  const message = `functions were mapped to their standard names: ${changed.map((name) => `${name} is ${standard!.get(name)}`).join(', ')}`;
  return {
    ...read,
    history: new History({ ...history.columns, fNames }),
    warnings: [...warnings, { message }],
  };
}

function clientFunctions({ fNames, f, process }: History): string[] {
  const isClientFunction = fNames.map(() => false);
  for (let i = 0; i < f.length; i++) if (process[i] !== NEMESIS) isClientFunction[f[i]!] = true;
  return fNames.filter((_, id) => isClientFunction[id]);
}

/** Maps each function to its standard name. Returns undefined unless all functions belong to one kind of object. */
function standardNames(actual: readonly string[]): ReadonlyMap<string, string> | undefined {
  const isOneKind = (names: ReadonlyMap<string, string>) =>
    STANDARD_NAMES.some((kind) => [...names.values()].every((name) => kind.includes(name)));
  const lower = new Map(actual.map((name) => [name, name.toLowerCase()]));
  if (isOneKind(lower)) return lower;
  return SYNONYMS.map((each) => new Map([...lower].map(([name, low]) => [name, each[low] ?? low]))).find(
    isOneKind,
  );
}
