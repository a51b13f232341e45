// Despite the name of this set, the general campaign is tuned on it.
import {
  GOSSIP,
  HASHICORP_RAFT,
  type Mutant,
  NONLINEARIZABLE,
  NOT_CONVERGENT,
  RAFT,
  STALE_READ,
  scenario,
} from '../subjects.ts';
import { FIXED_PYSYNCOBJ, SYNCOBJ, WITH_LEASES, WITH_MEMBERS, WITH_STATE_TRANSFER } from './subjects.ts';

const directed = (name: string, flags: string): string[] => scenario('held-out/scenarios.mjs', name, flags);
const GO = '--workload set:reads=0.4 --param settings=election=500ms';
const PYTHON = '--workload set --rate 20 --timeout 4s --param settings=connectionRetryTime=0.5';
const KEYS = '--workload register:keys=30,reads=0.5,deletes=0.5 --rate 80 --time-limit 4s';

const MUTANTS: readonly Omit<Mutant, 'name'>[] = [
  {
    about: 'a membership change begins before the previous change is committed',
    subject: WITH_MEMBERS,
    edits: [
      {
        file: `${RAFT}/raft.go`,
        within: 'configurationChangeChIfStable',
        find: 'latestIndex ==',
        replace: 'latestIndex >=',
      },
    ],
    symptom: NONLINEARIZABLE,
    directed: directed('secede', GO),
  },
  {
    about: "an added voter does not enlarge the current leader's commit quorum",
    subject: WITH_MEMBERS,
    edits: [
      {
        file: `${RAFT}/commitment.go`,
        within: 'setConfiguration',
        find: 'server.Suffrage',
        replace: '_, known := oldMatchIndexes[server.ID]; known && $&',
      },
    ],
    symptom: NONLINEARIZABLE,
    directed: directed('replace', GO),
  },
  {
    about: 'a joining node that no leader contacts starts a new cluster',
    subject: WITH_MEMBERS,
    // BootstrapCluster does nothing on a node that has a term or a log.
    edits: [
      {
        file: 'kv.go',
        find: 'serveMembers(',
        replace:
          'time.AfterFunc(2*config.ElectionTimeout, func() { r.BootstrapCluster(raft.Configuration{Servers: []raft.Server{{ID: config.LocalID, Address: transport.LocalAddr()}}}) }); $&',
      },
    ],
    symptom: NONLINEARIZABLE,
    directed: directed('stranded', GO),
  },
  {
    about: 'a snapshot is serialized when it is written, and so includes entries after its index',
    subject: HASHICORP_RAFT,
    edits: [
      { file: 'kv.go', find: 'type snapshot []byte', replace: 'type snapshot struct{ *store }' },
      { file: 'kv.go', within: 'Snapshot', find: /b, err :=.*, err/s, replace: 'return snapshot{s}, nil' },
      {
        file: 'kv.go',
        find: 'if _, err := sink.Write(b)',
        replace: 'b.Lock(); data := must(json.Marshal(b.state)); b.Unlock(); if _, err := sink.Write(data)',
      },
    ],
    symptom: NONLINEARIZABLE,
    directed: directed('restore', `${GO};snapshot-threshold=10;snapshot-interval=500ms`),
  },
  {
    about: 'a lease expires by the wall clock',
    subject: WITH_LEASES,
    edits: [{ file: 'extension.go', find: 'requested := time.Now()', replace: '$&.Round(0)' }],
    symptom: STALE_READ,
    directed: directed('rewind', GO),
  },
  {
    about:
      'a new leader assumes that the election has outlasted the old lease, even after a leadership transfer',
    subject: WITH_LEASES,
    edits: [{ file: 'extension.go', within: 'takeOver', find: 'since != nil', replace: '$& && false' }],
    symptom: STALE_READ,
    directed: directed('handover', GO),
  },
  {
    about:
      'a command is acknowledged when its index is applied, although another leader has replaced the entry',
    subject: FIXED_PYSYNCOBJ,
    edits: [
      { file: SYNCOBJ, within: '__applyLogEntries', find: '== currentTermID', replace: '<= currentTermID' },
    ],
    symptom: new RegExp(`${NONLINEARIZABLE.source}|^malformed-result:`),
    directed: directed('depose', PYTHON),
  },
  {
    about: 'a candidate keeps its votes from earlier terms until it wins or follows a leader',
    subject: FIXED_PYSYNCOBJ,
    edits: [
      {
        file: SYNCOBJ,
        within: '_onTick',
        find: 'votesCount = 1',
        replace: 'votesCount = max(1, self.__votesCount)',
      },
      {
        file: SYNCOBJ,
        within: '__onMessageReceived',
        find: 'Leader = node',
        replace: '$&; self.__votesCount = 0',
      },
      {
        file: SYNCOBJ,
        within: '__onBecomeLeader',
        find: 'noopIDx = idx',
        replace: '$&; self.__votesCount = 0',
      },
    ],
    symptom: NONLINEARIZABLE,
    directed: directed('minority', `${PYTHON} --nodes 5 --time-limit 8s`),
  },
  {
    about: 'a follower applies the last entry of a received snapshot again',
    subject: FIXED_PYSYNCOBJ,
    edits: [
      {
        file: SYNCOBJ,
        within: '__onMessageReceived',
        find: 'clearJournal=True)',
        replace: '$&; self.__raftLastApplied = self.__raftLog[0][1]',
      },
    ],
    symptom: NONLINEARIZABLE,
    directed: directed('lag', `${PYTHON};logCompactionMinEntries=20`),
  },
  {
    about: 'the state transfer to a replica that is far behind omits tombstones',
    subject: WITH_STATE_TRANSFER,
    edits: [{ file: 'server.mjs', find: '=== update', replace: '$& && update.value !== null' }],
    symptom: NOT_CONVERGENT,
    directed: directed('absent', KEYS),
  },
  {
    about: 'the hybrid clock is not restored after a restart',
    subject: GOSSIP,
    edits: [{ file: 'server.mjs', find: 'truncateSync(file, length);', replace: '$& clock = 0;' }],
    symptom: NOT_CONVERGENT,
    directed: directed('reboot', KEYS),
  },
  {
    about: "anti-entropy advances a peer's cursor when it sends updates, without an acknowledgement",
    subject: GOSSIP,
    edits: [
      { file: 'server.mjs', find: 'let clock', replace: 'const cursors = {}; $&' },
      { file: 'server.mjs', find: 'has: seen', replace: '$&, key: me' },
      {
        file: 'server.mjs',
        find: 'log.filter',
        replace: 'log.slice(cursors[key], (cursors[key] = log.length)).filter',
      },
    ],
    symptom: NOT_CONVERGENT,
    directed: directed('undelivered', KEYS),
  },
];

/** They have numbers instead of names, so that the benchmark's output does not describe them. */
export const HELD_OUT_MUTANTS: readonly Mutant[] = MUTANTS.map((mutant, i) => ({
  ...mutant,
  name: `held-out-${i + 1}`,
}));
