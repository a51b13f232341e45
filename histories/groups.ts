import type { History } from './history.ts';
import { type Key, NEMESIS, type Process } from './op.ts';

/**
 * A partition of a history's events, stored as slices of one index array without copying events. Iterate over
 * `eventsOf(groups, g)` and read the whole history's columns at those indices; `pair` and the indices in
 * anomalies then need no translation.
 */
export interface Groups<Name> {
  /** Names of the groups, in the order of their first events; no group is empty. */
  readonly names: readonly Name[];
  /** Group `g` is `events[start[g]]` to `events[start[g + 1] - 1]`. */
  readonly start: Int32Array;
  readonly events: Int32Array;
}

/** The indices of the events in group `g`, ascending. Returns a view of `groups.events`, not a copy. */
export function eventsOf(groups: Groups<unknown>, g: number): Int32Array {
  return groups.events.subarray(groups.start[g], groups.start[g + 1]);
}

/**
 * Groups client events by key. A completion belongs to the key of its invocation. Events without a key form
 * the group `undefined`; nemesis events are left out.
 */
export function byKey(history: History): Groups<Key | undefined> {
  const { key, pair, process, keyNames } = history.columns;
  return grouped(
    history.length,
    (i) => {
      if (process[i] === NEMESIS) return NO_GROUP;
      const other = pair[i]!;
      return key[other >= 0 && other < i ? other : i]!;
    },
    (id) => keyNames[id],
  );
}

/** Groups all events by process. */
export function byProcess(history: History): Groups<Process> {
  const { process } = history.columns;
  return grouped(
    history.length,
    (i) => process[i]!,
    (id) => (id === NEMESIS ? 'nemesis' : id),
  );
}

/** Groups all events by function. */
export function byF(history: History): Groups<string> {
  const { f, fNames } = history.columns;
  return grouped(
    history.length,
    (i) => f[i]!,
    (id) => fNames[id]!,
  );
}

/** Marks an event that belongs to no group. */
const NO_GROUP = -2;

function grouped<Name>(
  length: number,
  idOf: (i: number) => number,
  nameOf: (id: number) => Name,
): Groups<Name> {
  const names: Name[] = [];
  const groupOfId = new Map<number, number>();
  const group = new Int32Array(length);
  const sizes: number[] = [];
  for (let i = 0; i < length; i++) {
    const id = idOf(i);
    if (id === NO_GROUP) {
      group[i] = -1;
      continue;
    }
    let g = groupOfId.get(id);
    if (g === undefined) {
      g = names.length;
      groupOfId.set(id, g);
      names.push(nameOf(id));
      sizes.push(0);
    }
    group[i] = g;
    sizes[g]!++;
  }
  const start = new Int32Array(names.length + 1);
  for (let g = 0; g < names.length; g++) start[g + 1] = start[g]! + sizes[g]!;
  const events = new Int32Array(start[names.length]!);
  const next = start.slice();
  for (let i = 0; i < length; i++) {
    const g = group[i]!;
    if (g >= 0) events[next[g]!++] = i;
  }
  return { names, start, events };
}
