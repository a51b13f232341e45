import { MILLISECOND } from '../../../core/world/nanos.ts';
import type { Parameters, ParameterValues } from '../../../core/world/parameters.ts';
import type { System } from '../../../core/world/system.ts';
import { requestClient } from '../shared/request-client.ts';
import { CommitNode } from './program.ts';

const PARAMETERS = {
  resend: {
    type: 'duration',
    default: 100 * MILLISECOND,
    about: 'retransmission interval for unanswered messages and for the queries of participants in doubt',
  },
  'vote-timeout': {
    type: 'duration',
    default: 500 * MILLISECOND,
    about: 'a vote that does not arrive within this time counts as a no',
  },
  cooperative: {
    type: 'boolean',
    default: false,
    about: 'whether a participant in doubt also queries the other participants, and not only the coordinator',
  },
} as const satisfies Parameters;

/** Atomic commitment with a single coordinator. It is safe, but blocks while the coordinator is unavailable. */
export const twoPhaseCommit: System = {
  name: 'two-phase-commit',
  about:
    'accounts on shards: a coordinator collects votes, and commits a transfer only if all shards vote yes',
  lecture: 'replica consistency',
  how: [
    "In phase 1, the node that received the client's request becomes the coordinator, and asks every shard of the transaction to vote. A shard that is able to commit takes its locks and syncs its yes vote to disk. It may no longer abort unilaterally. In phase 2, if all shards voted yes, the coordinator syncs the commit decision and announces it. After a no vote or a timeout, it aborts.",
    'Between its yes vote and the decision, a shard is in doubt: it keeps its locks and queries the outcome. It is blocked while the coordinator is unreachable, and the test reports that time. An abort needs no log record, because a coordinator reports every unknown transaction as aborted (presumed abort).',
  ],
  sources: [
    'Gray, Notes on Data Base Operating Systems, 1978',
    'Bernstein, Hadzilacos and Goodman, Concurrency Control and Recovery in Database Systems, 1987, §7.4',
    'Mohan, Lindsay and Obermarck, Transaction Management in the R* Distributed Database Management System, TODS 1986',
  ],
  assumes: { network: 'fair-loss', nodes: 'crash-recovery', timing: 'asynchronous' },
  guarantees: {
    safety: ['atomic-commitment', 'strict-serializable'],
    liveness: [
      {
        property: 'progress',
        given: 'all participants of a transaction are up and can communicate',
        tolerates: 0,
      },
      {
        property: 'termination',
        given:
          'all participants are up and can communicate (a node that has voted yes blocks while the coordinator is down)',
        tolerates: 0,
      },
    ],
  },
  bugs: {
    'participant-forgets-yes': {
      about:
        'yes votes are kept only in memory, so a restarted shard forgets the transactions that it has prepared',
      workload: 'transfer',
      nemeses: ['kill:interval=300ms,duration=100ms', 'packet:kinds=delay,delay=40ms'],
    },
    'coordinator-forgets-decision': {
      about:
        'the commit decision is announced without being logged: after a restart, the coordinator reports an abort',
      workload: 'transfer',
      nemeses: ['kill:interval=300ms,duration=100ms', 'packet:kinds=loss,loss=0.5'],
    },
    'aborts-after-yes': {
      about: 'a shard that has voted yes aborts after a timeout, although other shards may have committed',
      workload: 'transfer',
      nemeses: ['partition', 'packet'],
    },
  },
  serves: { transfer: ['transfer', 'read', 'log'] },
  parameters: PARAMETERS,
  tries: [
    [
      '--node-faults crash-stop --nemesis kill:restart=no --runs 5',
      'coordinators never restart, so termination is not guaranteed and transactions may stay undecided; compare ' +
        'fault-tolerant-2pc under the same faults',
    ],
  ],
  deploy({ bugs, parameters }) {
    const { resend, cooperative, ...rest } = parameters as ParameterValues<typeof PARAMETERS>;
    const options = { bugs, resend, cooperative, voteTimeout: rest['vote-timeout'] };
    return { program: (context) => new CommitNode(context, options), client: requestClient };
  },
};
