import { MILLISECOND } from '../../../core/world/nanos.ts';
import type { System } from '../../../core/world/system.ts';
import { requestClient } from '../shared/request-client.ts';
import { LwwMapNode } from './program.ts';

/** An eventually consistent map: available on every side of a partition, and loses concurrent writes by design. */
export const lwwMap: System = {
  name: 'lww-map',
  about: 'last-writer-wins map with logical timestamps: replicas gossip until they converge',
  lecture: 'replica consistency',
  how: [
    "Every write carries a Lamport timestamp and the node's ID. For each key, a replica keeps the value with the highest timestamp.",
    'Replicas gossip their entries. A merge keeps the higher timestamp, so reordered and duplicated messages are harmless. By design, one of two concurrent writes is lost.',
  ],
  sources: [
    'Johnson and Thomas, The Maintenance of Duplicate Databases, RFC 677, 1975',
    'Shapiro, Preguiça, Baquero and Zawirski, Conflict-Free Replicated Data Types, SSS 2011',
  ],
  assumes: { network: 'fair-loss', nodes: 'crash-recovery', timing: 'asynchronous' },
  guarantees: {
    safety: ['eventual'],
    liveness: [
      { property: 'progress', given: 'a node is up' },
      { property: 'convergence', given: 'replicas can communicate' },
    ],
  },
  bugs: {
    'wall-clock': {
      about:
        'timestamps come from the wall clock: after it jumps back, a later acknowledged write loses to an earlier one',
      workload: 'register',
      nemeses: ['clock:kinds=bump'],
    },
    'no-anti-entropy': {
      about:
        'a write is sent to each peer only once, so a peer that misses the message never receives the write',
      workload: 'register',
      nemeses: ['partition'],
    },
    'merge-not-commutative': {
      about:
        'when two writes have equal timestamps, each node keeps the write that it received first, so nodes diverge',
      workload: 'register',
      nemeses: ['packet:kinds=delay,delay=300ms,targets=all,interval=10ms,duration=5s'],
    },
  },
  serves: { register: ['read', 'write'] },
  parameters: {
    gossip: {
      type: 'duration',
      default: 200 * MILLISECOND,
      about: 'mean time between the gossip rounds of a node',
    },
  },
  deploy({ bugs, parameters }) {
    const gossip = parameters.gossip as number;
    return { program: (context) => new LwwMapNode(context, { bugs, gossip }), client: requestClient };
  },
};
