import type { System } from '../../../core/world/system.ts';
import { totalOf } from '../g-counter/g-counter.ts';
import { type StateBased, stateBasedSystem } from '../shared/crdt/state-based.ts';
import { merge, type Vector } from '../shared/vector.ts';

/** The total increments and decrements at each replica. Both only grow. */
interface Counts {
  readonly up: Vector;
  readonly down: Vector;
}

/** A counter that goes up and down, as the difference of two grow-only counters. */
export const pnCounter: System = stateBasedSystem({
  name: 'pn-counter',
  about: 'counter with increments and decrements: two grow-only counters, one for each direction',
  how: [
    'A value that only grows can be merged by taking the maximum, but a value that also shrinks cannot. Increments and decrements are therefore counted in two separate g-counters, and the value is their difference.',
  ],
  sources: ['Shapiro et al., A comprehensive study of CRDTs, INRIA 2011, specification 7'],
  bugs: {
    'decrements-in-place': {
      about:
        "a decrement lowers its replica's count, so the next merge, which takes the maximum, restores the old count",
      workload: 'replicated-counter',
      nemeses: ['packet'],
    },
  },
  serves: { 'replicated-counter': ['increment', 'decrement', 'read'] },
  object,
});

/** The PN-Counter (Shapiro et al. 2011, specification 7). */
function object(bugs: ReadonlySet<string>): StateBased<Counts> {
  return {
    empty: { up: {}, down: {} },
    update(counts, { f, origin, value }) {
      // The bug: the merge takes the maximum, so it undoes a lowered count.
      const inPlace = f === 'decrement' && bugs.has('decrements-in-place');
      const direction = f === 'decrement' && !inPlace ? 'down' : 'up';
      const delta = inPlace ? -(value as number) : (value as number);
      const count = (counts[direction][origin] ?? 0) + delta;
      return { ...counts, [direction]: { ...counts[direction], [origin]: count } };
    },
    merge: (local, remote) => ({
      up: merge(local.up, remote.up),
      down: merge(local.down, remote.down),
    }),
    query: ({ up, down }) => totalOf(up) - totalOf(down),
  };
}
