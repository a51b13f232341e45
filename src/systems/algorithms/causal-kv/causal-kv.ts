import { MILLISECOND } from '../../../core/world/nanos.ts';
import type { Parameters, ParameterValues } from '../../../core/world/parameters.ts';
import type { System } from '../../../core/world/system.ts';
import { EMPTY_VECTOR } from '../shared/vector.ts';
import { type Session, SessionClient } from './client.ts';
import { CausalNode } from './program.ts';

const PARAMETERS = {
  roam: {
    type: 'probability',
    default: 0.1,
    about: "how often an operation goes to a replica other than its session's usual replica",
  },
  gossip: {
    type: 'duration',
    default: 200 * MILLISECOND,
    about: 'mean time between the gossip rounds of a node',
  },
} as const satisfies Parameters;

/**
 * A built-in example system: a replicated key-value store with causal consistency, the strongest model that stays
 * available on both sides of a partition. `lecture` is its course topic, and `how` explains the algorithm.
 */
export const causalKv: System = {
  name: 'causal-kv',
  about:
    'causally consistent registers, as in COPS: a client that sees a write also sees its causal predecessors',
  lecture: 'replica consistency',
  how: [
    'Each write carries its dependencies, which are the writes that its session had seen. A replica makes a write visible only after all its dependencies.',
    'A session that moves to another replica brings its version vector, and waits until that replica has caught up.',
  ],
  sources: [
    "Lloyd, Freedman, Kaminsky and Andersen, Don't Settle for Eventual: COPS, SOSP 2011",
    'Terry et al., Session Guarantees for Weakly Consistent Replicated Data, PDIS 1994',
  ],
  assumes: { network: 'fair-loss', nodes: 'crash-recovery', timing: 'asynchronous' },
  guarantees: {
    safety: ['causal', 'eventual'],
    liveness: [
      { property: 'progress', given: 'a session stays with a node that is up' },
      { property: 'convergence', given: 'replicas can communicate' },
    ],
  },
  // Deliberate bugs that a test can enable, each with the workload and the nemeses (fault injectors) that expose it.
  bugs: {
    'read-dependencies-dropped': {
      about:
        "a write's dependencies omit the writes that its session read, so an effect can be visible without its cause",
      workload: 'register',
      nemeses: ['packet', 'partition:kinds=bridge+ring'],
    },
    'moves-without-vector': {
      about: 'a session moves to another replica without its version vector, and reads older state',
      workload: 'register',
      nemeses: ['partition'],
    },
  },
  // The supported workloads, each with its operations.
  serves: { register: ['read', 'write'] },
  parameters: PARAMETERS,
  deploy({ bugs, parameters }) {
    const { roam, gossip } = parameters as ParameterValues<typeof PARAMETERS>;
    // Keyed by client process, so that a session outlives a connection.
    const sessions = new Map<number, Session>();
    return {
      program: (context) => new CausalNode(context, { gossip }),
      client(context) {
        const session = sessions.get(context.process) ?? {
          seen: EMPTY_VECTOR,
          wrote: EMPTY_VECTOR,
          node: null,
        };
        sessions.set(context.process, session);
        return new SessionClient(context, session, { bugs, roam });
      },
    };
  },
};
