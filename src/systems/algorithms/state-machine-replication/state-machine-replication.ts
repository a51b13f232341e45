import type { ParameterValues } from '../../../core/world/parameters.ts';
import type { System } from '../../../core/world/system.ts';
import { requestClient } from '../shared/request-client.ts';
import { TOTAL_ORDER_PARAMETERS } from '../shared/total-order/parameters.ts';
import { Replica } from './program.ts';

/** Active replication: the replicas agree on an order, and each executes every command. */
export const stateMachineReplication: System = {
  name: 'state-machine-replication',
  about: 'every replica executes every command, in the order given by a total-order broadcast',
  lecture: 'replication',
  how: [
    'Every replica starts in the same state and executes the same deterministic commands in the same order, which a total-order broadcast provides. All replicas therefore pass through the same states.',
    'Reads also go through the broadcast, because the local state of a replica may be stale.',
  ],
  sources: [
    'Schneider, Implementing Fault-Tolerant Services Using the State Machine Approach, ACM Computing Surveys 1990',
  ],
  assumes: { network: 'fair-loss', nodes: 'crash-stop', timing: 'asynchronous' },
  guarantees: {
    safety: ['linearizable', 'strict-serializable'],
    liveness: [
      { property: 'progress', given: 'a majority can communicate within the failure detector timeout' },
    ],
  },
  bugs: {
    'nondeterministic-apply': {
      about:
        'each replica uses its own clock to drop commands that are too old, so only some replicas execute a command',
      workload: 'register',
      nemeses: ['clock:kinds=bump', 'packet:kinds=delay'],
    },
    'local-read': {
      about: 'a replica serves reads from its local state, which may be stale',
      workload: 'register',
      nemeses: ['partition', 'packet'],
    },
    'applies-own-first': {
      about:
        "a replica executes its own clients' commands immediately, before the broadcast has ordered them",
      workload: 'register',
      nemeses: ['packet'],
    },
  },
  serves: {
    register: ['read', 'write', 'cas'],
    set: ['add', 'read'],
    append: ['txn'],
    bank: ['transfer', 'read'],
    queue: ['enqueue', 'dequeue'],
    kafka: ['assign', 'send', 'poll', 'txn'],
    counter: ['add', 'read'],
  },
  parameters: TOTAL_ORDER_PARAMETERS,
  deploy({ workload, bugs, parameters }) {
    const values = parameters as ParameterValues<typeof TOTAL_ORDER_PARAMETERS>;
    const options = { workload, bugs, heartbeat: values.heartbeat, suspectAfter: values['suspect-after'] };
    return { program: (context) => new Replica(context, options), client: requestClient };
  },
};
