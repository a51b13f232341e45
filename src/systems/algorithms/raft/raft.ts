import type { ParameterValues } from '../../../core/world/parameters.ts';
import type { System } from '../../../core/world/system.ts';
import { LogClient } from '../shared/log-client.ts';
import { BUGS, bugFlags } from './bugs.ts';
import { RaftProgram } from './program.ts';
import { MIN_MEMBERS, PARAMETERS } from './settings.ts';

/** Consensus by a replicated log (Ongaro, "Consensus: Bridging Theory and Practice", 2014). */
export const raft: System = {
  name: 'raft',
  about: 'replicated log with a leader: elections with pre-vote, read-index, snapshots, membership changes',
  lecture: 'consensus',
  how: [
    "A majority elects a leader for a term. The leader appends client commands to its log and replicates them to the followers. An entry of the leader's current term is committed once a majority stores it, and every node applies the committed entries in order.",
    'A node votes once per term, and only for a candidate whose log is at least as up to date as its own, so the next leader has every committed entry. The term, the vote and the log are synced to disk before the node responds.',
    'Before it serves a read, the leader confirms its leadership with a majority (read-index). Snapshots replace the oldest log entries. Membership changes add or remove one node at a time.',
  ],
  sources: [
    'Ongaro and Ousterhout, In Search of an Understandable Consensus Algorithm, USENIX ATC 2014',
    'Ongaro, Consensus: Bridging Theory and Practice, 2014',
  ],
  assumes: { network: 'fair-loss', nodes: 'crash-recovery', timing: 'asynchronous' },
  guarantees: {
    safety: ['linearizable', 'strict-serializable'],
    liveness: [
      {
        property: 'progress',
        given: 'a majority of the members can communicate within an election timeout',
        // A silent but live node may be removed, so only the fault tolerance of the smallest membership is guaranteed.
        tolerates: (MIN_MEMBERS - 1) >> 1,
      },
    ],
  },
  bugs: BUGS,
  serves: {
    register: ['read', 'write', 'cas'],
    set: ['add', 'read'],
    append: ['txn'],
    'rw-register': ['txn'],
    'long-fork': ['txn'],
    bank: ['transfer', 'read'],
    queue: ['enqueue', 'dequeue'],
    kafka: ['assign', 'send', 'poll', 'txn'],
    counter: ['add', 'read'],
    'unique-ids': ['generate'],
  },
  parameters: PARAMETERS,
  deploy({ workload, bugs, parameters }) {
    const settings = parameters as ParameterValues<typeof PARAMETERS>;
    const flags = bugFlags(bugs);
    return {
      program: (context) => new RaftProgram(context, settings, flags),
      client: (context) => new LogClient(context, settings['try-timeout'], workload),
      changesMembers: true,
    };
  },
};
