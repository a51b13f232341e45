import type { System } from '../../../core/world/system.ts';
import { type StateBased, stateBasedSystem } from '../shared/crdt/state-based.ts';
import { merge, type Vector } from '../shared/vector.ts';

/** A grow-only counter. Its state is the sum of the additions made at each replica. */
export const gCounter: System = stateBasedSystem({
  name: 'g-counter',
  about:
    'grow-only counter: each replica counts its own increments, and a merge takes the maximum of each count',
  how: [
    "The state has one entry for each replica, and only that replica increases it. The counter's value is the sum of the entries. A merge takes the maximum of each entry, which is its more recent value.",
    'A single sum would not work, because a merge could not determine which increments two sums have in common.',
  ],
  sources: ['Shapiro et al., A comprehensive study of CRDTs, INRIA 2011, specification 6'],
  bugs: {
    'merge-adds': {
      about:
        'a merge adds counts that differ instead of taking their maximum, so it is not idempotent and counts increments twice',
      workload: 'replicated-counter',
      nemeses: ['packet'],
    },
    'one-sum': {
      about: 'the state is a single sum and a merge takes the maximum, so concurrent increments are lost',
      workload: 'replicated-counter',
      nemeses: ['partition'],
    },
  },
  serves: { 'replicated-counter': ['increment', 'read'] },
  object: (bugs) => counter(bugs),
});

/** The G-Counter (Shapiro et al. 2011, specification 6). */
export function counter(bugs: ReadonlySet<string>): StateBased<Vector> {
  return {
    empty: {},
    update(counts, { origin, value }) {
      const entry = bugs.has('one-sum') ? 'sum' : origin;
      return { ...counts, [entry]: (counts[entry] ?? 0) + (value as number) };
    },
    merge: (local, remote) => (bugs.has('merge-adds') ? sum(local, remote) : merge(local, remote)),
    query: totalOf,
  };
}

export function totalOf(counts: Vector): number {
  return Object.values(counts).reduce((total, count) => total + count, 0);
}

/** The faulty merge: it adds differing counts, so additions that both replicas already know count twice. */
function sum(local: Vector, remote: Vector): Vector {
  const out: Record<string, number> = { ...local };
  for (const [node, count] of Object.entries(remote))
    if (out[node] !== count) out[node] = Math.min((out[node] ?? 0) + count, Number.MAX_SAFE_INTEGER);
  return out;
}
