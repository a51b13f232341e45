import type { System } from '../../../core/world/system.ts';
import { operationBasedSystem } from '../shared/crdt/operation-based.ts';
import { GrowableArray } from './growable-array.ts';

/** Collaborative text editing with a linked list whose elements never move. */
export const rga: System = operationBasedSystem({
  name: 'rga',
  about:
    'replicated growable array: a text in which each element has a permanent ID and is inserted after another element',
  how: [
    'Every element has an ID, which consists of a Lamport timestamp and a replica name. An insert names the element that it follows. Elements inserted after the same element are sorted by descending ID: an insert skips all following elements with higher IDs, which are its concurrent siblings and their descendants.',
    'A deleted element remains as a tombstone, because concurrent inserts may still refer to it.',
  ],
  sources: [
    'Roh, Jeon, Kim and Lee, Replicated abstract data types: Building blocks for collaborative applications, JPDC 2011',
    'Attiya et al., Specification and Complexity of Collaborative Text Editing, PODC 2016, §4, for the proof',
  ],
  safety: ['strong-list'],
  bugs: {
    'siblings-unordered': {
      about:
        'an insert does not skip concurrent siblings with higher IDs, so the order of elements depends on the order of delivery',
      workload: 'text',
      nemeses: ['partition'],
    },
    'ids-not-unique': {
      about:
        'IDs omit the replica name, so the second of two elements with the same timestamp is dropped as a duplicate',
      workload: 'text',
      nemeses: ['partition'],
    },
    'tombstones-collected': {
      about:
        'a deleted element leaves no tombstone, so a concurrent insert after it ends up at the start of the text',
      workload: 'text',
      nemeses: ['partition'],
    },
  },
  serves: { text: ['insert', 'delete', 'read'] },
  object: (bugs) => new GrowableArray(bugs),
});
