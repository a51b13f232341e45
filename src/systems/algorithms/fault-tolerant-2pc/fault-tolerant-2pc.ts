import { MILLISECOND } from '../../../core/world/nanos.ts';
import type { Parameters, ParameterValues } from '../../../core/world/parameters.ts';
import type { System } from '../../../core/world/system.ts';
import { requestClient } from '../shared/request-client.ts';
import { TOTAL_ORDER_PARAMETERS } from '../shared/total-order/parameters.ts';
import { VotingNode } from './program.ts';

const PARAMETERS = {
  ...TOTAL_ORDER_PARAMETERS,
  'vote-timeout': {
    type: 'duration',
    default: 500 * MILLISECOND,
    about: 'how long a node waits for votes before it votes no on behalf of the silent nodes',
  },
} as const satisfies Parameters;

/** Atomic commitment that survives a crash of the coordinator, because no single node makes the decision. */
export const faultTolerant2pc: System = {
  name: 'fault-tolerant-2pc',
  about: 'two-phase commit with votes sent by total-order broadcast: no node blocks while a majority is up',
  lecture: 'replica consistency',
  how: [
    'The coordinator only requests the votes. Each shard sends its vote by total-order broadcast, so all nodes count the same votes in the same order and reach the same decision: commit once every participant has voted yes, or abort at the first no.',
    "A node that waits too long for a vote broadcasts a no on behalf of the silent node. Only the first delivered vote for each node counts. If the node's own yes is delivered first, the no is ignored. Otherwise all nodes abort.",
    'The broadcast is the same as in state-machine-replication. It stores nothing on disk, so a crashed node cannot rejoin.',
  ],
  sources: [
    'Kleppmann, Distributed Systems (lecture notes, University of Cambridge), 2020, §7.1: fault-tolerant two-phase commit',
    'Gray and Lamport, Consensus on Transaction Commit, TODS 2006',
    'Guerraoui, Revisiting the Relationship between Non-blocking Atomic Commitment and Consensus, WDAG 1995',
  ],
  assumes: { network: 'fair-loss', nodes: 'crash-stop', timing: 'asynchronous' },
  guarantees: {
    safety: ['atomic-commitment'],
    liveness: [
      {
        property: 'progress',
        given:
          'a majority can communicate within the failure detector timeout, even if all others have crashed',
      },
      {
        property: 'non-blocking',
        given:
          'a majority can communicate within the failure detector timeout, even if all others have crashed',
      },
    ],
  },
  bugs: {
    'votes-without-order': {
      about:
        "votes are counted in order of arrival, so nodes disagree on whether a late yes or a timeout's no came first",
      workload: 'transfer',
      nemeses: ['packet:kinds=delay,delay=400ms', 'partition'],
    },
    'waits-for-the-dead': {
      about:
        'no node votes on behalf of a silent node, so a crashed participant blocks every node that has voted yes',
      workload: 'transfer',
      nemeses: ['kill:restart=no'],
    },
    'aborts-after-yes': {
      about:
        'a node that times out aborts unilaterally, instead of letting the broadcast decide which vote came first',
      workload: 'transfer',
      nemeses: ['partition', 'packet'],
    },
  },
  serves: { transfer: ['transfer', 'log'] },
  parameters: PARAMETERS,
  deploy({ bugs, parameters }) {
    const values = parameters as ParameterValues<typeof PARAMETERS>;
    const options = {
      bugs,
      heartbeat: values.heartbeat,
      suspectAfter: values['suspect-after'],
      voteTimeout: values['vote-timeout'],
    };
    return { program: (context) => new VotingNode(context, options), client: requestClient };
  },
};
