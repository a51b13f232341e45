import { MILLISECOND } from '../../../core/world/nanos.ts';
import type { System } from '../../../core/world/system.ts';
import { requestClient } from '../shared/request-client.ts';
import { PaxosNode } from './program.ts';

/** Consensus on single values: Lamport's Synod. */
export const paxos: System = {
  name: 'paxos',
  about: 'single-decree Paxos: the nodes agree on one of the values proposed for each key',
  lecture: 'consensus',
  how: [
    'A proposer asks a majority of the acceptors to promise a ballot. An acceptor that promises reports the value that it last accepted, and rejects all lower ballots from then on.',
    'The proposer then proposes the reported value with the highest ballot, or its own value if none was reported. A value is decided once a majority accepts it. Promises and accepted values are synced to disk before the node responds.',
  ],
  sources: ['Lamport, The Part-Time Parliament, TOCS 1998', 'Lamport, Paxos Made Simple, 2001'],
  assumes: { network: 'fair-loss', nodes: 'crash-recovery', timing: 'asynchronous' },
  guarantees: {
    safety: ['consensus'],
    liveness: [
      {
        property: 'progress',
        given: 'a majority can communicate for long enough, and no competing proposer preempts a proposal',
      },
      {
        property: 'termination',
        given: 'a majority can communicate for long enough, and no competing proposer preempts a proposal',
      },
    ],
  },
  bugs: {
    'promise-not-persisted': {
      about:
        'promises are kept only in memory, so a restarted acceptor accepts a ballot that it had promised to reject',
      workload: 'consensus',
      nemeses: [
        'partition:kinds=bridge,interval=300ms',
        'kill:targets=one+minority,interval=100ms,duration=50ms',
        'packet:kinds=delay,delay=40ms,targets=all,interval=300ms',
      ],
    },
    'accepts-lower-ballot': {
      about: 'an acceptor accepts any proposal, even if it has promised a higher ballot',
      workload: 'consensus',
      nemeses: ['packet'],
    },
    'keeps-own-value': {
      about: 'a proposer proposes its own value even if an acceptor reports an accepted value',
      workload: 'consensus',
      nemeses: ['packet'],
    },
    'asks-once': {
      about:
        'a proposer does not retry when no majority responds, so a proposal whose messages were lost never completes',
      workload: 'consensus',
      nemeses: ['packet:kinds=loss,targets=all'],
    },
    'majority-of-half': {
      about: 'n/2 nodes count as a majority, so two quorums need not overlap',
      workload: 'consensus',
      nemeses: ['partition'],
    },
  },
  serves: { consensus: ['propose'] },
  parameters: {
    resend: {
      type: 'duration',
      default: 100 * MILLISECOND,
      about: 'retransmission interval for unanswered messages',
    },
  },
  deploy({ bugs, parameters }) {
    const resend = parameters.resend as number;
    return { program: (context) => new PaxosNode(context, { bugs, resend }), client: requestClient };
  },
};
