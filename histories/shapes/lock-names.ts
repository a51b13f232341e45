import type { History } from '../history.ts';
import { INFO, INVOKE, type Key, NEMESIS, OK } from '../op.ts';

/** The `acquire` calls that have the same value: the processes that invoked them, and how many succeeded. */
interface Acquires {
  readonly by: Set<number>;
  granted: number;
}

/** Indices of the first and the last event of each process. */
type Lifetimes = ReadonlyMap<number, { readonly first: number; readonly last: number }>;

/**
 * Whether the values of `acquire` and `release` are the names of several locks.
 *
 * - True if two concurrent clients request the same value, or if a value is granted repeatedly and one of its clients also uses others.
 * - False if each call has its own ID, as in Jepsen's Hazelcast tests.
 * - Otherwise `maybe`: a value could also identify the client or the grant, and a number could count permits.
 */
export function namesLocks(history: History): boolean | 'maybe' {
  const { process, type, pair, key } = history.columns;
  const acquiresByName = new Map<Key, Acquires>();
  const released = new Set<Key>();
  const lifetimes = new Map<number, { first: number; last: number }>();
  const namesOf = new Map<number, Set<Key>>();
  for (let i = 0; i < history.length; i++) {
    const client = process[i]!;
    if (client === NEMESIS || (type[i] === INFO && pair[i]! < 0)) continue;
    const f = history.fName(i);
    const name = type[i] === INVOKE ? history.value(i) : pair[i]! < 0 ? null : history.value(pair[i]!);
    const isName = typeof name === 'string' || typeof name === 'number';
    if ((f !== 'acquire' && f !== 'release') || !isName || key[i] !== -1) return false;
    const lifetime = lifetimes.get(client);
    if (lifetime === undefined) lifetimes.set(client, { first: i, last: i });
    else lifetime.last = i;
    if (f === 'release') {
      released.add(name);
      continue;
    }
    const calls = acquiresByName.get(name) ?? { by: new Set(), granted: 0 };
    acquiresByName.set(name, calls);
    calls.by.add(client);
    if (type[i] === OK && history.value(i) !== false) calls.granted++;
    namesOf.set(client, (namesOf.get(client) ?? new Set()).add(name));
  }
  const names = new Set([...acquiresByName.keys(), ...released]);
  if (names.size < 2) return false;
  if (released.size > 0 && ![...released].some((name) => acquiresByName.has(name))) return false;
  if ([...names].every((name) => Number.isInteger(name) && Number(name) > 0)) return 'maybe';
  const isNamed = [...acquiresByName].some(
    ([, { by, granted }]) =>
      anyOverlap(by, lifetimes) || (granted > 1 && [...by].some((client) => namesOf.get(client)!.size > 1)),
  );
  return isNamed || 'maybe';
}

/** Whether the lifetimes of any two of these processes overlap. A process that replaces a crashed process may reuse its name. */
function anyOverlap(processes: ReadonlySet<number>, lifetimes: Lifetimes): boolean {
  const spans = [...processes].map((process) => lifetimes.get(process)!).sort((a, b) => a.first - b.first);
  return spans.some(({ first }, i) => i > 0 && first < spans[i - 1]!.last);
}
