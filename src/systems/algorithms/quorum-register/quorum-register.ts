import { MILLISECOND, SECOND } from '../../../core/world/nanos.ts';
import type { Parameters, ParameterValues } from '../../../core/world/parameters.ts';
import type { System } from '../../../core/world/system.ts';
import { requestClient } from '../shared/request-client.ts';
import { QuorumNode } from './program.ts';

const PARAMETERS = {
  replicas: {
    type: 'integer',
    default: 3,
    min: 0,
    about: 'number of nodes that store each key (n); 0: all nodes',
  },
  r: { type: 'integer', default: 2, min: 0, about: 'size of a read quorum; 0: a majority of n' },
  w: { type: 'integer', default: 2, min: 0, about: 'size of a write quorum; 0: a majority of n' },
  patience: {
    type: 'duration',
    default: 2 * SECOND,
    about: 'how long an operation waits for a quorum before it fails',
  },
  resend: {
    type: 'duration',
    default: 100 * MILLISECOND,
    about: 'retransmission interval for unanswered messages',
  },
  gossip: {
    type: 'duration',
    default: 200 * MILLISECOND,
    about: 'mean time between the gossip rounds of a node',
  },
} as const satisfies Parameters;

/** A Dynamo-style register with overlapping read and write quorums. */
export const quorumRegister: System = {
  name: 'quorum-register',
  about:
    'replicated registers with quorums r + w > n, read repair, anti-entropy and tombstones, as in Dynamo',
  lecture: 'replication',
  how: [
    'A write waits for w of the n replicas, and a read waits for r. If r + w > n, every read quorum contains a replica with the last acknowledged write. The highest timestamp wins.',
    'A read updates the stale replicas that it finds (read repair), and replicas synchronize in the background (anti-entropy). A deletion leaves a tombstone, so that the old value cannot reappear.',
  ],
  sources: [
    "DeCandia et al., Dynamo: Amazon's Highly Available Key-value Store, SOSP 2007",
    'Gifford, Weighted Voting for Replicated Data, SOSP 1979',
  ],
  assumes: { network: 'fair-loss', nodes: 'crash-recovery', timing: 'asynchronous' },
  guarantees: {
    safety: ['regular', 'eventual'],
    liveness: [
      { property: 'progress', given: 'max(r, w) replicas of a key respond', tolerates: 0 },
      { property: 'convergence', given: 'replicas can communicate' },
    ],
  },
  bugs: {
    'small-quorums': {
      about: 'r + w = n, so a read quorum may miss an acknowledged write',
      workload: 'register',
      nemeses: ['partition', 'packet'],
    },
    'no-tombstone': {
      about: 'a deletion leaves no tombstone, so a replica that missed it spreads the deleted value again',
      workload: 'register',
      nemeses: ['partition'],
    },
    'wall-clock': {
      about:
        'timestamps come from the wall clock: after it jumps back, a later acknowledged write loses to an earlier one',
      workload: 'register',
      nemeses: ['clock:kinds=bump'],
    },
    'sloppy-quorum': {
      about:
        "when a key's replicas do not respond, other nodes count towards the quorum, so two quorums need not overlap",
      workload: 'register',
      nemeses: ['partition'],
    },
  },
  serves: { register: ['read', 'write', 'delete'] },
  parameters: PARAMETERS,
  deploy({ bugs, parameters }) {
    const values = parameters as ParameterValues<typeof PARAMETERS>;
    const options = { ...values, bugs, writeBack: false, tooFew: 'refuse' } as const;
    return { program: (context) => new QuorumNode(context, options), client: requestClient };
  },
};
