// Crash-recovery bugs. They show whether the time spent on replication faults costs the campaign other finds.
import { GOSSIP, HASHICORP_RAFT, type Mutant, NONLINEARIZABLE, NOT_CONVERGENT, RAFT } from './subjects.ts';

export const RECOVERY_MUTANTS: readonly Mutant[] = [
  {
    name: 'raft-log-not-synced',
    about: 'the Raft log is never synced',
    subject: HASHICORP_RAFT,
    edits: [
      {
        file: 'kv.go',
        find: /NewBoltStore\(([^)]*)\)/,
        replace: 'New(raftboltdb.Options{Path: $1, NoSync: true})',
      },
    ],
    symptom: new RegExp(`${NONLINEARIZABLE.source}|^crashed:`),
  },
  {
    name: 'snapshot-not-synced',
    about: 'the log is compacted although the snapshot is not synced',
    subject: HASHICORP_RAFT,
    edits: [
      { file: `${RAFT}/file_snapshot.go`, within: 'finalize', find: /\S+\.Sync\(\)/, replace: 'error(nil)' },
    ],
    symptom: /^crashed:.*(snapshot|log not found)/s,
  },
  {
    name: 'update-not-synced',
    about: 'an update is acknowledged without a sync',
    subject: GOSSIP,
    edits: [{ file: 'server.mjs', within: 'store', find: 'flush: true', replace: 'flush: false' }],
    symptom: NOT_CONVERGENT,
  },
  {
    name: 'torn-record',
    about: 'recovery fails on a torn record at the end of the log',
    subject: GOSSIP,
    edits: [
      { file: 'server.mjs', find: '.slice(0, -1)', replace: '.filter(Boolean)' },
      { file: 'server.mjs', find: /catch \{\s+break;/, replace: 'catch (error) { throw error;' },
    ],
    symptom: /^crashed:.*(JSON|SyntaxError)/s,
  },
];
