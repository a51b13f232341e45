import type { NodeId } from '../../../core/faults/fault.ts';
import type { System } from '../../../core/world/system.ts';
import { type StateBased, stateBasedSystem } from '../shared/crdt/state-based.ts';
import type { Vector } from '../shared/vector.ts';

/** The elements that one replica has added, in order. A delta leaves out the first `skipped`. */
interface Adds {
  readonly skipped: number;
  readonly elements: readonly number[];
}

type Elements = Readonly<Record<NodeId, Adds>>;

/** A set that only grows. */
export const gSet: System = stateBasedSystem({
  name: 'g-set',
  about: 'grow-only set: replicas exchange their elements, and a merge takes the union',
  how: [
    'The state is the set itself, and a merge takes the union. This is the simplest semilattice.',
    'The set only grows, so a replica sends a delta: it leaves out the elements that the peer is known to have.',
  ],
  sources: [
    'Shapiro et al., A comprehensive study of CRDTs, INRIA 2011, specification 11',
    'Almeida, Shoker and Baquero, Delta State Replicated Data Types, JPDC 2018',
  ],
  bugs: {
    'larger-wins': {
      about:
        'a merge keeps the larger set instead of the union, so elements that only the smaller set contains are lost',
      workload: 'replicated-set',
      nemeses: ['partition'],
    },
  },
  serves: { 'replicated-set': ['add', 'read'] },
  object,
});

/** The G-Set (Shapiro et al. 2011, specification 11). */
function object(bugs: ReadonlySet<string>): StateBased<Elements> {
  const set: StateBased<Elements> = {
    empty: {},
    update: (state, { origin, value }) => appended(state, origin, [value as number]),
    merge: union,
    query: sorted,
  };
  if (!bugs.has('larger-wins')) return { ...set, delta };
  // The bug: the discarded set need not be a subset of the kept one.
  return {
    ...set,
    merge: (local, remote) => (sorted(remote).length > sorted(local).length ? remote : local),
  };
}

function union(local: Elements, remote: Elements): Elements {
  return Object.entries(remote).reduce(
    (state, [origin, { skipped, elements }]) =>
      appended(state, origin, elements.slice((local[origin]?.elements.length ?? 0) - skipped)),
    local,
  );
}

function delta(state: Elements, known: Vector): Elements {
  const parts = Object.entries(state).map(([origin, { elements }]) => {
    const skipped = known[origin] ?? 0;
    return [origin, { skipped, elements: elements.slice(skipped) }];
  });
  return Object.fromEntries(parts);
}

function appended(state: Elements, origin: NodeId, added: readonly number[]): Elements {
  if (added.length === 0) return state;
  return { ...state, [origin]: { skipped: 0, elements: (state[origin]?.elements ?? []).concat(added) } };
}

function sorted(state: Elements): number[] {
  return [...new Set(Object.values(state).flatMap(({ elements }) => elements))].sort((a, b) => a - b);
}
