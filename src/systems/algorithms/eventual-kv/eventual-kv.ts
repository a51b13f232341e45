import { MILLISECOND } from '../../../core/world/nanos.ts';
import type { Parameters, ParameterValues } from '../../../core/world/parameters.ts';
import type { System } from '../../../core/world/system.ts';
import { RoamingClient } from './client.ts';
import { EventualNode } from './program.ts';

const PARAMETERS = {
  fanout: {
    type: 'integer',
    default: 2,
    min: 1,
    max: 10_000,
    about: 'number of peers to which a node forwards a new write',
  },
  'anti-entropy': {
    type: 'duration',
    default: 200 * MILLISECOND,
    about: "mean time between a node's anti-entropy rounds with a random peer",
  },
  roam: {
    type: 'probability',
    default: 0.1,
    about: "how often an operation goes to a replica other than its client's usual replica",
  },
} as const satisfies Parameters;

/** Eventual consistency, the weakest useful guarantee: replicas converge once writes stop. */
export const eventualKv: System = {
  name: 'eventual-kv',
  about:
    'eventually consistent registers: gossip spreads writes quickly, and anti-entropy repairs what it misses',
  lecture: 'replica consistency',
  how: [
    'Every replica responds immediately from its local state. A replica that receives a write for the first time forwards it to a few random peers (rumor mongering). A rumor may die out before it reaches every replica, so each replica also compares its state with a random peer periodically, and both keep the newer values (anti-entropy).',
    'Timestamps come from a hybrid logical clock: the wall clock if it is ahead of every timestamp that the replica has seen, and otherwise the highest such timestamp plus one. A write that causally follows another write therefore has the higher timestamp, even if the wall clock is wrong.',
    'A client that moves between replicas may read older state. The test reports which session guarantees held.',
  ],
  sources: [
    'Demers et al., Epidemic Algorithms for Replicated Database Maintenance, PODC 1987',
    'Vogels, Eventually Consistent, CACM 2009',
    'Kulkarni, Demirbas, Madappa, Avva and Leone, Logical Physical Clocks, OPODIS 2014',
    'Terry et al., Session Guarantees for Weakly Consistent Replicated Data, PDIS 1994',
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
        'timestamps come from the wall clock alone: after it jumps back, a later acknowledged write loses to an earlier one',
      workload: 'register',
      nemeses: ['clock:kinds=bump'],
    },
    'no-anti-entropy': {
      about:
        'there is no anti-entropy, so a write whose rumor dies out or is lost never reaches the other replicas',
      workload: 'register',
      nemeses: ['partition'],
    },
    'merge-not-commutative': {
      about:
        'a replica prefers the writes of its own clients, so two replicas that accepted writes to the same key never converge',
      workload: 'register',
      nemeses: ['partition'],
    },
  },
  serves: { register: ['read', 'write'] },
  parameters: PARAMETERS,
  deploy({ bugs, parameters }) {
    const { roam, fanout, ...rest } = parameters as ParameterValues<typeof PARAMETERS>;
    const options = { bugs, fanout, antiEntropy: rest['anti-entropy'] };
    return {
      program: (context) => new EventualNode(context, options),
      client: (context) => new RoamingClient(context, roam),
    };
  },
};
