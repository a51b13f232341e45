import type { NodeId } from '../../../core/faults/fault.ts';
import type { System } from '../../../core/world/system.ts';
import { type StateBased, stateBasedSystem } from '../shared/crdt/state-based.ts';
import { merge, type Vector } from '../shared/vector.ts';

/** The unique id of an add: its replica and a number, as in `n1:7`. */
type Tag = string;

interface Tags {
  /** For each element, the tags of its adds that have not been removed. */
  readonly live: Readonly<Record<string, readonly Tag[]>>;
  /** The tags of removed adds, in the order in which this replica learned of them. */
  readonly tombstones: readonly Tag[];
  /** For each replica, the number up to which all its adds are removed. It replaces their tombstones. */
  readonly removedUpTo: Vector;
}

/** The number of tombstones that the bug `tombstones-collected` keeps. */
const KEPT_TOMBSTONES = 5;

/** An observed-remove set: a remove affects only the adds that its replica has seen. */
export const orSet: System = stateBasedSystem({
  name: 'or-set',
  about: 'observed-remove set: a remove cancels only the adds that it has seen, so a concurrent add wins',
  how: [
    'Each add gets a unique tag. A remove turns all tags of the element that its replica has seen into tombstones. The element is in the set while it has at least one live tag, so an add survives a remove that had not seen it.',
    "A tombstone may be dropped only after every replica has seen it; otherwise a stale replica brings the element back. This implementation compacts tombstones instead: one number stands for all of a replica's removed tags below its oldest live tag.",
  ],
  sources: [
    'Shapiro et al., A comprehensive study of CRDTs, INRIA 2011, specification 15',
    'Bieniusa et al., An optimized conflict-free replicated set, INRIA 2012, for a variant without tombstones',
  ],
  bugs: {
    'remove-wins': {
      about:
        'a remove records the element instead of the observed tags, so it also cancels adds that it never saw',
      workload: 'replicated-set',
      nemeses: ['partition'],
    },
    'tags-not-unique': {
      about:
        'tags are counted in memory and restart after a crash: a new add reuses the tag of a removed one, and is never visible',
      workload: 'replicated-set',
      nemeses: ['kill'],
    },
    'tombstones-collected': {
      about:
        'old tombstones are dropped before every replica has seen them, so a stale replica brings a removed element back',
      workload: 'replicated-set',
      nemeses: ['partition'],
    },
  },
  serves: { 'replicated-set': ['add', 'remove', 'read'] },
  object,
});

/** A state-based OR-Set (Shapiro et al. 2011, specification 15). */
function object(bugs: ReadonlySet<string>): StateBased<Tags> {
  /** The number of adds since this process started. */
  let addCount = 0;
  return {
    empty: { live: {}, tombstones: [], removedUpTo: {} },
    update(state, { f, value, origin, number }) {
      const { live, tombstones } = state;
      const element = String(value);
      const seen = live[element] ?? [];
      if (f === 'remove') {
        const removed = bugs.has('remove-wins') ? [...seen, `all of ${element}`] : seen;
        return collectTombstones({
          ...state,
          live: { ...live, [element]: [] },
          tombstones: union(tombstones, removed),
        });
      }
      // The bug: an in-memory counter restarts after a crash, so tags are reused.
      const tag = `${origin}:${bugs.has('tags-not-unique') ? ++addCount : number}`;
      return withoutRemoved({ ...state, live: { ...live, [element]: union(seen, [tag]) } });
    },
    merge(local, remote) {
      const live: Record<string, readonly Tag[]> = { ...local.live };
      for (const [element, tags] of Object.entries(remote.live))
        live[element] = union(live[element] ?? [], tags);
      return collectTombstones(
        withoutRemoved({
          live,
          tombstones: union(local.tombstones, remote.tombstones),
          removedUpTo: merge(local.removedUpTo, remote.removedUpTo),
        }),
      );
    },
    query: ({ live }) =>
      Object.keys(live)
        .filter((element) => live[element]!.length > 0)
        .map(Number)
        .sort((a, b) => a - b),
  };

  /** Removes the tombstoned tags from `live`. */
  function withoutRemoved({ live, tombstones, removedUpTo }: Tags): Tags {
    const removed = new Set(tombstones);
    const remaining = Object.entries(live).map(([element, tags]) => [
      element,
      removed.has(`all of ${element}`)
        ? []
        : tags.filter((tag) => !removed.has(tag) && !isCovered(tag, removedUpTo)),
    ]);
    return { live: Object.fromEntries(remaining), tombstones, removedUpTo };
  }

  function collectTombstones(tags: Tags): Tags {
    // The bug: a replica that missed a dropped tombstone still has the add, and brings it back.
    return bugs.has('tombstones-collected')
      ? { ...tags, tombstones: tags.tombstones.slice(-KEPT_TOMBSTONES) }
      : compacted(tags);
  }
}

/** Replaces old tombstones by `removedUpTo`. A state that includes an add includes all earlier adds of the same replica. */
function compacted({ live, tombstones, removedUpTo: before }: Tags): Tags {
  const oldestLive: Record<NodeId, number> = {};
  for (const [origin, number] of Object.values(live).flat().map(partsOf))
    oldestLive[origin] = Math.min(oldestLive[origin] ?? number, number);
  const removedUpTo = { ...before };
  for (const [origin, number] of tombstones.map(partsOf))
    if (number < (oldestLive[origin] ?? Infinity))
      removedUpTo[origin] = Math.max(removedUpTo[origin] ?? 0, number);
  return { live, tombstones: tombstones.filter((tag) => !isCovered(tag, removedUpTo)), removedUpTo };
}

function isCovered(tag: Tag, removedUpTo: Vector): boolean {
  const [origin, number] = partsOf(tag);
  return number <= (removedUpTo[origin] ?? 0);
}

/** The number is NaN for the tombstones of the bug `remove-wins`, so they are never compacted. */
function partsOf(tag: Tag): readonly [origin: NodeId, number: number] {
  const [origin, number] = tag.split(':');
  return [origin!, Number(number)];
}

function union(a: readonly Tag[], b: readonly Tag[]): readonly Tag[] {
  const existing = new Set(a);
  const added = b.filter((tag) => !existing.has(tag));
  return added.length === 0 ? a : [...a, ...added];
}
