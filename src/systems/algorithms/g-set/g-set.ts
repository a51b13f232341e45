import type { System } from '../../../core/world/system.ts';
import { type StateBased, stateBasedSystem } from '../shared/crdt/state-based.ts';

type Elements = readonly number[];

/** A set that only grows. */
export const gSet: System = stateBasedSystem({
  name: 'g-set',
  about: 'grow-only set: replicas exchange their elements, and a merge takes the union',
  how: ['The state is the set itself, and a merge takes the union. This is the simplest semilattice.'],
  sources: ['Shapiro et al., A comprehensive study of CRDTs, INRIA 2011, specification 11'],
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

/** The G-Set (Shapiro et al. 2011, specification 11). Elements are sorted, so equal sets are equal arrays. */
function object(bugs: ReadonlySet<string>): StateBased<Elements> {
  return {
    empty: [],
    update: (elements, { value }) => union(elements, [value as number]),
    merge(local, remote) {
      // The bug: the discarded set need not be a subset of the kept one.
      if (bugs.has('larger-wins')) return remote.length > local.length ? remote : local;
      return union(local, remote);
    },
    query: (elements) => elements,
  };
}

function union(a: Elements, b: Elements): Elements {
  const existing = new Set(a);
  const added = b.filter((element) => !existing.has(element));
  return added.length === 0 ? a : [...a, ...added].sort((x, y) => x - y);
}
