// Textbook mistakes in Raft. Sections refer to Ongaro and Ousterhout (2014), extended version.
import type { Edit } from './edit.ts';
import { HASHICORP_RAFT, type Mutant, NONLINEARIZABLE, RAFT, STALE_READ, scenario } from './subjects.ts';

const file = `${RAFT}/raft.go`;

/** The scenario that exposes each mutant, and further flags of its directed run. */
const DIRECTED: Readonly<Record<string, readonly [name: string, flags?: string]>> = {
  'vote-ignores-index': ['laggard'],
  'accepts-old-term': ['late'],
  'no-barrier': ['restart'],
  'no-previous-term': ['conflict'],
  'commit-past-match': ['conflict'],
  'no-verify': ['stuck'],
  'ack-before-sync': ['power'],
  'longer-log-wins': ['longer'],
  'commit-earlier-term': [
    'figure8',
    '--time-limit 9s --rate 60 --param settings=election=500ms;max-append=1',
  ],
  'vote-not-persisted': ['revote', '--time-limit 7s'],
  'stale-append-truncates': ['resend', '--time-limit 10s --timeout 10s'],
};

function mutant(name: string, about: string, edits: readonly Edit[], symptom = NONLINEARIZABLE): Mutant {
  const [faults, flags = ''] = DIRECTED[name]!;
  const directed = scenario(
    'raft-scenarios.mjs',
    faults,
    `--workload set:reads=0.3 --param settings=election=500ms ${flags}`,
  );
  return { name, about, subject: HASHICORP_RAFT, edits, symptom, directed };
}

export const RAFT_MUTANTS: readonly Mutant[] = [
  mutant('vote-ignores-index', 'a vote compares only the last term (5.4.1)', [
    { file, within: 'requestVote', find: /lastIdx > \S+/, replace: '$& && false' },
  ]),
  mutant('accepts-old-term', 'a follower accepts entries of an older term (5.1)', [
    { file, within: 'appendEntries', find: 'a.Term <', replace: 'r.getState() != Follower && $&' },
  ]),
  mutant(
    'no-barrier',
    'a new leader reads without a barrier (8)',
    [{ file: 'kv.go', find: 'barrierEpoch.Load() != began', replace: 'false' }],
    STALE_READ,
  ),
  mutant('no-previous-term', "the previous entry's term is not checked (5.3)", [
    { file, within: 'appendEntries', find: '!= prevLogTerm', replace: '$& && false' },
  ]),
  // A heartbeat has no previous entry, so the follower commits entries that it has not compared with the leader's log.
  mutant('commit-past-match', 'the commit index passes the matching entries (Figure 2)', [
    {
      file: `${RAFT}/replication.go`,
      within: 'heartbeat',
      find: 'start :=',
      replace: 'req.LeaderCommitIndex = r.getCommitIndex(); $&',
    },
  ]),
  mutant(
    'no-verify',
    'a read does not verify leadership (8)',
    [{ file: 'kv.go', find: 'r.VerifyLeader().Error()', replace: 'error(nil)' }],
    STALE_READ,
  ),
  mutant('ack-before-sync', 'a follower acknowledges before its sync (Figure 2)', [
    {
      file,
      within: 'appendEntries',
      find: /if .*StoreLogs/,
      replace:
        'early := *resp; early.Success = true; rpc.Respond(&early, nil); rpc.RespChan = make(chan RPCResponse, 1); $&',
    },
  ]),
  mutant('longer-log-wins', 'a longer log wins despite an older term (5.4.1)', [
    { file, within: 'requestVote', find: 'lastTerm >', replace: 'lastIdx >= req.LastLogIndex && $&' },
  ]),
  mutant('commit-earlier-term', 'an earlier term is committed by counting (Figure 8)', [
    { file: `${RAFT}/commitment.go`, within: 'recalculate', find: 'c.startIndex', replace: '0' },
  ]),
  mutant('vote-not-persisted', 'the vote is kept only in memory (Figure 2)', [
    { file, find: /$/, replace: '\nvar votes = NewInmemStore()\n' },
    { file, within: 'persistVote', find: 'r.stable.SetUint64', replace: 'votes.SetUint64' },
    { file, within: 'persistVote', find: 'r.stable', replace: 'votes' },
    { file, within: 'requestVote', find: 'r.stable.GetUint64', replace: 'votes.GetUint64' },
    { file, within: 'requestVote', find: 'r.stable', replace: 'votes' },
  ]),
  mutant('stale-append-truncates', 'AppendEntries truncates the log even without a conflict (Figure 2)', [
    { file, within: 'appendEntries', find: '!= storeEntry.Term', replace: '$& || true' },
  ]),
];
