import type { System } from '../../../core/world/system.ts';
import { SpannerClient } from './client.ts';
import { SpannerNode } from './program.ts';
import { PARAMETERS, type Settings } from './settings.ts';
import { initialValuesOf } from './transactions.ts';

/** A database of several Paxos groups. It orders transactions by clocks with a known error bound. */
export const spanner: System = {
  name: 'spanner',
  about: 'transactions over Paxos groups: TrueTime intervals, commit wait, two-phase commit, snapshot reads',
  lecture: 'case studies',
  how: [
    'The keys are divided among groups, and each group is a Paxos log that is replicated on all nodes. A read-write transaction takes locks at the leaders of its groups (two-phase locking with wound-wait), and these leaders run two-phase commit. Every step is recorded in a Paxos log, so the crash of a node does not block the transaction.',
    'The coordinator assigns the commit timestamp s = TT.now().latest, which is no earlier than true time. It then waits until TT.after(s) holds (commit wait), so no client learns of the commit before s. A transaction that begins after another has ended therefore gets a later timestamp, on any node.',
    'A read-only transaction takes no locks. It reads the snapshot at TT.now().latest from any replica whose safe time has reached that timestamp. The safe time guarantees that no future log entry has an equal or earlier timestamp, and that no transaction prepared before it is still undecided.',
    "The algorithm assumes that every wall clock is within epsilon of true time. The test's system model states this bound (--clock-error), and clock faults stay within it.",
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
        'commit wait is skipped, so a transaction that starts after a commit may read a snapshot from before it',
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
      about: 'a new leader does not restore the locks of the transactions that its predecessor prepared',
      workload: 'append',
      nemeses: ['kill:targets=leader,interval=200ms,duration=200ms', 'packet:kinds=delay+loss,delay=30ms'],
    },
  },
  serves: { append: ['txn'], bank: ['transfer', 'read'] },
  parameters: PARAMETERS,
  deploy({ workload, bugs, parameters }) {
    const settings = parameters as Settings;
    const initialValues = initialValuesOf(workload);
    return {
      program: (context) => new SpannerNode(context, { settings, bugs, initialValues }),
      client: (context) => new SpannerClient(context, settings, workload),
    };
  },
};
