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
const USUAL: readonly (readonly string[])[] = [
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
export function withUsualNames(read: Decoded): Decoded {
  const { history, warnings } = read;
  const own = clientFunctions(history);
  const usual = usualNames(own);
  const changed = own.filter((name) => usual !== undefined && usual.get(name) !== name);
  if (changed.length === 0) return read;
  const fNames = history.fNames.map((name) => usual!.get(name) ?? name);
  if (new Set(fNames).size < fNames.length) return read;
  const message = `functions have other names here: ${changed.map((name) => `${name} is ${usual!.get(name)}`).join(', ')}`;
  return {
    ...read,
    history: new History({ ...history.columns, fNames }),
    warnings: [...warnings, { message }],
  };
}

function clientFunctions({ fNames, f, process }: History): string[] {
  const isClients = fNames.map(() => false);
  for (let i = 0; i < f.length; i++) if (process[i] !== NEMESIS) isClients[f[i]!] = true;
  return fNames.filter((_, id) => isClients[id]);
}

/** Maps each function to its standard name. Returns undefined unless they all belong to one kind of object. */
function usualNames(own: readonly string[]): ReadonlyMap<string, string> | undefined {
  const inKind = (names: ReadonlyMap<string, string>) =>
    USUAL.some((kind) => [...names.values()].every((name) => kind.includes(name)));
  const lower = new Map(own.map((name) => [name, name.toLowerCase()]));
  if (inKind(lower)) return lower;
  return SYNONYMS.map((each) => new Map([...lower].map(([name, low]) => [name, each[low] ?? low]))).find(
    inKind,
  );
}
