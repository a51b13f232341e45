import { MILLISECOND, type Nanos } from '../../../core/world/nanos.ts';
import type { System } from '../../../core/world/system.ts';
import { requestClient } from '../shared/request-client.ts';
import { CollabNode } from './program.ts';

/** Collaborative text editing: replicas edit concurrently, and a server transforms their operations. */
export const collabText: System = {
  name: 'collab-text',
  about:
    'collaborative text editing with operational transformation and a central server, as in Jupiter and Google Docs',
  lecture: 'case studies',
  how: [
    "An edit refers to a position in its author's copy of the text, and is applied there immediately. The server (the first node) puts all edits in one order. It transforms each edit against the earlier edits that the author had not seen, so that the edit keeps its intended effect.",
    'A replica likewise transforms edits from the server against its own unacknowledged edits. Both sides converge if applying a and then the transformed b gives the same text as applying b and then the transformed a. Two inserts at the same position need a common tie-break: here the author with the lower ID goes first.',
    'Unlike rga, this algorithm uses positions instead of IDs and needs no tombstones, but all edits must pass through a server. Its guarantee is weaker: each read is consistent with the others, but there may be no single order of all elements, including the deleted ones.',
  ],
  sources: [
    'Ellis and Gibbs, Concurrency Control in Groupware Systems, SIGMOD 1989',
    'Nichols, Curtis, Dixon and Lamping, High-Latency, Low-Bandwidth Windowing in the Jupiter Collaboration System, UIST 1995',
    'Wei, Huang and Lu, Specification and Implementation of Replicated List: The Jupiter Protocol Revisited, OPODIS 2018',
  ],
  assumes: { network: 'fair-loss', nodes: 'crash-recovery', timing: 'asynchronous' },
  guarantees: {
    safety: ['strong-eventual', 'weak-list'],
    liveness: [
      { property: 'progress', given: 'a node is up' },
      { property: 'delivery', given: 'replicas can reach the server', tolerates: 0 },
    ],
  },
  bugs: {
    'insert-ties': {
      about:
        'two inserts at the same position have no tie-break, so each replica puts its own insert first and the texts diverge',
      workload: 'text',
      nemeses: ['packet'],
    },
    'no-dedupe': {
      about: 'the server treats a retransmitted edit as a new one, so it is applied twice',
      workload: 'text',
      nemeses: ['packet'],
    },
  },
  serves: { text: ['insert', 'delete', 'read'] },
  parameters: {
    sync: {
      type: 'duration',
      default: 100 * MILLISECOND,
      about: 'mean interval at which a replica polls the server',
    },
  },
  deploy({ bugs, parameters }) {
    const sync = parameters.sync as Nanos;
    return { program: (context) => new CollabNode(context, { bugs, sync }), client: requestClient };
  },
};
