import type { System } from '../../../core/world/system.ts';
import { SpannerClient } from './client.ts';
import { SpannerNode } from './program.ts';
import { PARAMETERS, type Settings } from './settings.ts';
import { firstValues } from './transactions.ts';

/** A database of several Paxos groups. It orders transactions by clocks with a known error bound. */
export const spanner: System = {
  name: 'spanner',
  about: 'transactions over Paxos groups: TrueTime intervals, commit wait, two-phase commit, snapshot reads',
  lecture: 'case studies',
  how: [
    'The keys are divided among groups; each group is a Paxos log, replicated on all nodes. A transaction that writes takes its locks from the leaders of its groups (two-phase locking, wound-wait) and commits by two-phase commit among these leaders, each step being an entry in a log: so no crash of a node blocks it.',
    'The coordinator gives the transaction a time s that no clock in the world has surely passed: TT.now().latest. Then it waits until TT.after(s) (commit wait): no client learns of the commit before s. So a transaction that begins after another has ended has a later time, on whatever node.',
    'A transaction that only reads takes no locks: it reads the versions as of TT.now().latest, on any replica, once that has everything up to there (its safe time): no entry to come is of that time or before, and no transaction prepared before it is still open.',
    'All of it rests on one bound: no wall clock is further than epsilon from true time. The model of a test says so (--clock-error), and faults keep within it.',
  ],
  sources: [
    "Corbett et al., Spanner: Google's Globally-Distributed Database, OSDI 2012",
    'Rosenkrantz, Stearns and Lewis, System Level Concurrency Control for Distributed Database Systems, TODS 1978',
  ],
  assumes: {
    network: 'fair-loss',
    nodes: 'crash-recovery',
    timing: 'partially-synchronous',
    clockError: PARAMETERS.epsilon.default,
  },
  assumesWith: ({ epsilon }) => ({ ...spanner.assumes, clockError: epsilon as number }),
  guarantees: {
    safety: ['strict-serializable'],
    liveness: [
      {
        property: 'progress',
        given: 'a majority of the nodes can communicate within a leader lease',
      },
    ],
  },
  bugs: {
    'no-commit-wait': {
      about:
        "a commit is announced at once, without commit wait: a client that hears of it may read elsewhere at a time before the commit's",
      workload: 'append',
      nemeses: [
        'clock:kinds=bump+strobe,bump=4ms,strobe=4ms,interval=50ms,duration=1s,targets=minority+majority+all',
      ],
    },
    'epsilon-understated': {
      about: 'the clock error bound is ten times too small',
      workload: 'append',
      nemeses: [
        'clock:kinds=bump+strobe,bump=4ms,strobe=4ms,interval=50ms,duration=1s,targets=minority+majority+all',
      ],
    },
    'ignores-safe-time': {
      about: 'a replica serves reads at a timestamp beyond its safe time',
      workload: 'append',
      nemeses: ['partition', 'packet'],
    },
    'locks-not-restored': {
      about: 'a new leader knows nothing of the locks of transactions that its predecessor has prepared',
      workload: 'append',
      nemeses: ['kill:targets=leader,interval=200ms,duration=200ms', 'packet:kinds=delay+loss,delay=30ms'],
    },
  },
  serves: { append: ['txn'], bank: ['transfer', 'read'] },
  parameters: PARAMETERS,
  deploy({ workload, bugs, parameters }) {
    const settings = parameters as Settings;
    const first = firstValues(workload);
    return {
      program: (context) => new SpannerNode(context, { settings, bugs, first }),
      client: (context) => new SpannerClient(context, settings, workload),
    };
  },
};
