// A replica's version vector changes little from one observation to the next. Following those changes keeps the checks linear.

import { byOrigin, countUpTo, type Observation, type Update } from './observations.ts';

/** Applies an update to a state if `sign` is 1, and undoes it if `sign` is -1. */
type Apply<State> = (state: State, update: Update, sign: 1 | -1) => void;

/** Returns a function that gives the state after the updates that an observation has seen. A later call may change that state. */
export function replicaStates<State>(
  updates: readonly Update[],
  initial: () => State,
  apply: Apply<State>,
): (observation: Observation) => State {
  const lines = [...byOrigin(updates)];
  const replicas = new Map<unknown, { readonly state: State; readonly applied: number[] }>();
  return ({ op, seen }) => {
    const { state, applied } = replicas.getOrInsertComputed(op.node, () => ({
      state: initial(),
      applied: lines.map(() => 0),
    }));
    for (const [o, [origin, line]] of lines.entries()) {
      const count = countUpTo(line, seen[origin] ?? 0);
      for (let i = applied[o]!; i < count; i++) apply(state, line[i]!, 1);
      for (let i = applied[o]! - 1; i >= count; i--) apply(state, line[i]!, -1);
      applied[o] = count;
    }
    return state;
  };
}

/**
 * Returns a function that gives the additions that an observation has seen without any of their removers. `additions` maps each
 * addition to the updates that remove it.
 */
export function survivors(
  updates: readonly Update[],
  additions: ReadonlyMap<Update, readonly Update[]>,
): (observation: Observation) => ReadonlySet<Update> {
  const removedBy = new Map<Update, Update[]>();
  for (const [addition, removers] of additions)
    for (const remover of removers) removedBy.getOrInsert(remover, []).push(addition);
  const stateOf = replicaStates(
    updates,
    // The score of an addition is 1 if it is delivered, minus the number of its delivered removers.
    () => ({ scores: new Map<Update, number>(), live: new Set<Update>() }),
    ({ scores, live }, update, sign) => {
      const change = (addition: Update, by: number): void => {
        const score = (scores.get(addition) ?? 0) + by;
        scores.set(addition, score);
        if (score === 1) live.add(addition);
        else live.delete(addition);
      };
      if (additions.has(update)) change(update, sign);
      for (const addition of removedBy.get(update) ?? []) change(addition, -sign);
    },
  );
  return (observation) => stateOf(observation).live;
}
