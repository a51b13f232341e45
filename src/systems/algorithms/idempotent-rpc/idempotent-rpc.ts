import { MILLISECOND } from '../../../core/world/nanos.ts';
import type { Parameters, ParameterValues } from '../../../core/world/parameters.ts';
import type { System } from '../../../core/world/system.ts';
import { LogClient } from '../shared/log-client.ts';
import { RpcNode } from './program.ts';

const PARAMETERS = {
  retry: {
    type: 'duration',
    default: 100 * MILLISECOND,
    about: 'retry interval for calls without a result',
  },
  'try-timeout': {
    type: 'duration',
    default: 500 * MILLISECOND,
    about: 'how long a client waits for one node before it calls through another',
  },
} as const satisfies Parameters;

/** Exactly-once RPC: retries give at-least-once execution, and a deduplication table gives at-most-once. */
export const idempotentRpc: System = {
  name: 'idempotent-rpc',
  about:
    'remote procedure calls that take effect exactly once: request IDs, retries and a deduplication table',
  lecture: 'replication',
  how: [
    'Clients call through any node. The first node is the server, and stores a counter and the likes of each post. A call without a response is retried, possibly through another node, because the request or the response may have been lost, or the server may have crashed.',
    "Every retry carries the same request ID. The server stores the ID and the response of each client's last request, and answers duplicates from that table. The table is written to disk in the same records as the state, before any response is sent.",
    'Repeating an addition corrupts a counter. It also corrupts a set if the element was removed in between. So idempotent operations are no substitute for the table.',
  ],
  sources: [
    'Birrell and Nelson, Implementing Remote Procedure Calls, TOCS 1984',
    'Kleppmann, Distributed Systems (lecture notes), §5.1',
  ],
  assumes: { network: 'fair-loss', nodes: 'crash-recovery', timing: 'asynchronous' },
  guarantees: {
    safety: ['linearizable'],
    liveness: [
      {
        property: 'progress',
        given: 'a node and the server are up and can communicate intermittently',
        tolerates: 0,
      },
    ],
  },
  bugs: {
    'no-dedupe': {
      about: 'at-least-once semantics: the server executes every copy of a call that it receives',
      workload: 'counter',
      nemeses: ['packet'],
    },
    'no-retry': {
      about:
        'at-most-once semantics: a call without a response is reported as failed, although the server may have executed it',
      workload: 'counter',
      nemeses: ['packet'],
    },
    'dedupe-lost-at-crash': {
      about: 'the table lives in memory only: a call that is retried after a server crash is executed again',
      workload: 'likes',
      nemeses: [
        'packet:kinds=loss,loss=0.5,interval=300ms',
        'kill:targets=leader,interval=500ms,duration=100ms',
      ],
    },
    'dedupe-by-value': {
      about: "a new request with the same content as its client's earlier request is mistaken for a retry",
      workload: 'counter',
      nemeses: ['packet'],
    },
  },
  serves: { counter: ['add', 'read'], likes: ['add', 'remove', 'contains'] },
  parameters: PARAMETERS,
  deploy({ workload, bugs, parameters }) {
    const values = parameters as ParameterValues<typeof PARAMETERS>;
    return {
      program: (context) => new RpcNode(context, { bugs, retry: values.retry }),
      client: (context) => new LogClient(context, values['try-timeout'], workload),
    };
  },
};
