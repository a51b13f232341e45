import type { AnomalyKind } from '../anomalies.ts';
import { Relation } from '../graph/relation.ts';
import type { Level, OrderState } from './state.ts';

/**
 * A class of forbidden cycles, evaluated on partial version orders. It is monotonic: ordering more versions
 * never removes a forbidden cycle.
 */
export interface OrderClass {
  readonly kind: AnomalyKind;
  readonly level: Level;
  /** Whether the version orders decided so far imply a forbidden cycle. */
  isBroken(state: OrderState): boolean;
  /**
   * Returns a transitive relation that holds for `(a, b)` if ordering a version of `b` before a version of `a` would
   * close a forbidden cycle.
   */
  precedes(state: OrderState): Relation;
  /** Whether a transaction must read the writes of its predecessors in `precedes`, or later versions. */
  readonly readsAreCurrent: boolean;
}

const PLAIN: Level = { session: false, realtime: false };
const PROCESS: Level = { session: true, realtime: false };
const REALTIME: Level = { session: true, realtime: true };

const dependencies = (state: OrderState) => state.depends;

/** The classes of cycles, most severe first. */
export const ORDER_CLASSES: readonly OrderClass[] = [
  {
    kind: 'lost-update',
    level: PLAIN,
    isBroken: losesUpdate,
    precedes: dependencies,
    readsAreCurrent: false,
  },
  {
    kind: 'update-atomic-violation',
    level: PLAIN,
    isBroken: missesOverwritten,
    precedes: dependencies,
    readsAreCurrent: false,
  },
  ...(
    [
      ['G-single-item', PLAIN],
      ['G-single-item-process', PROCESS],
      ['G-single-item-realtime', REALTIME],
    ] as const
  ).map(
    ([kind, level]): OrderClass => ({
      kind,
      level,
      isBroken: hasSingleRwCycle,
      precedes: dependencies,
      readsAreCurrent: true,
    }),
  ),
  {
    kind: 'prefix-violation',
    level: PLAIN,
    isBroken: breaksPrefix,
    precedes: dependencies,
    readsAreCurrent: false,
  },
  ...(
    [
      ['G-nonadjacent-item', PLAIN],
      ['G-nonadjacent-item-process', PROCESS],
      ['G-nonadjacent-item-realtime', REALTIME],
    ] as const
  ).map(
    ([kind, level]): OrderClass => ({
      kind,
      level,
      isBroken: hasNonadjacentRwCycle,
      precedes: dependencies,
      readsAreCurrent: true,
    }),
  ),
  { kind: 'G-update', level: PLAIN, isBroken: breaksUpdates, precedes: dependencies, readsAreCurrent: true },
  ...(
    [
      ['G2-item', PLAIN],
      ['G2-item-process', PROCESS],
      ['G2-item-realtime', REALTIME],
    ] as const
  ).map(
    ([kind, level]): OrderClass => ({
      kind,
      level,
      isBroken: (state) => fullClosure(state).isCyclic(),
      precedes: fullClosure,
      readsAreCurrent: true,
    }),
  ),
];

/** Transitive closure of dependencies and anti-dependencies. */
function fullClosure({ depends, missed }: OrderState): Relation {
  const all = depends.clone();
  for (let a = 0; a < all.size; a++) all.addRow(a, missed, a);
  all.close();
  return all;
}

/**
 * Whether a transaction overwrote a version that it had read, after another transaction had overwritten it
 * (G-cursor, Adya 1999, section 4.2.1).
 */
function losesUpdate(state: OrderState): boolean {
  if (state.depends.isCyclic()) return true;
  const { keys } = state.problem;
  return keys.some(({ writers, readers, initialReaders }, key) => {
    const overwrites = (reader: { txn: number }, isNewer: (w: number) => boolean) => {
      const ownIndex = writers.indexOf(reader.txn);
      return (
        ownIndex >= 0 &&
        writers.some((_, w) => w !== ownIndex && isNewer(w) && state.isOlder(key, w, ownIndex))
      );
    };
    return (
      initialReaders.some((reader) => overwrites(reader, () => true)) ||
      readers.some((all, v) => all.some((reader) => overwrites(reader, (w) => state.isOlder(key, v, w))))
    );
  });
}

/**
 * Whether a transaction missed a write of a transaction that it read from or overwrote (Cerone et al. 2015,
 * NoConflict).
 */
function missesOverwritten(state: OrderState): boolean {
  if (state.depends.isCyclic()) return true;
  const { missed, versions, problem } = state;
  for (let a = 0; a < missed.size; a++) {
    let found = false;
    missed.each(a, (b) => {
      found ||= versions.has(b, a);
    });
    if (found) return true;
  }
  return problem.readsFrom.some(({ from, to }) => missed.has(to, from));
}

/** Whether there is a cycle with at most one anti-dependency. */
function hasSingleRwCycle({ depends, missed }: OrderState): boolean {
  if (depends.isCyclic()) return true;
  for (let a = 0; a < missed.size; a++) {
    let found = false;
    missed.each(a, (b) => {
      found ||= depends.has(b, a);
    });
    if (found) return true;
  }
  return false;
}

/** Whether there is a cycle without two adjacent anti-dependencies. */
function hasNonadjacentRwCycle({ depends, missed }: OrderState): boolean {
  const paths = depends.clone();
  for (let a = 0; a < paths.size; a++) depends.each(a, (b) => paths.addRow(a, missed, b));
  paths.close();
  return paths.isCyclic();
}

/**
 * Whether there is a cycle in which every anti-dependency follows a read (Cerone, Gotsman and Yang 2017,
 * prefix consistency).
 */
function breaksPrefix({ given, versions, missed }: OrderState): boolean {
  const paths = given.clone();
  for (let a = 0; a < paths.size; a++) {
    given.each(a, (b) => paths.addRow(a, missed, b));
    paths.addRow(a, versions, a);
  }
  paths.close();
  return paths.isCyclic();
}

/**
 * Whether there is a cycle with at most one read-only transaction (Adya 1999, section 4.3.2,
 * no-update-conflict-misses).
 */
function breaksUpdates(state: OrderState): boolean {
  const { depends, missed, problem } = state;
  if (depends.isCyclic()) return true;
  const { updates } = problem;
  const updateGraph = new Relation(updates.length);
  const keep = (a: number, b: number) => {
    if (updates[a] && updates[b]) updateGraph.add(a, b);
  };
  for (let a = 0; a < updates.length; a++) {
    depends.each(a, (b) => keep(a, b));
    missed.each(a, (b) => keep(a, b));
  }
  updateGraph.close();
  if (updateGraph.isCyclic()) return true;
  return problem.readsFrom.some(({ from, to }) => {
    if (updates[to]) return false;
    let found = false;
    missed.each(to, (b) => {
      found ||= b === from || updateGraph.has(b, from);
    });
    return found;
  });
}
