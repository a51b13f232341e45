// The servers of the other sets, with the features that the held-out mutants need.
import type { Edit } from '../edit.ts';
import { GOSSIP, HASHICORP_RAFT, PYSYNCOBJ, type Subject } from '../subjects.ts';

export const WITH_MEMBERS: Subject = {
  ...HASHICORP_RAFT,
  sources: [...HASHICORP_RAFT.sources, 'held-out/a'],
  edits: [
    {
      file: 'kv.go',
      find: 'flag.Parse()',
      replace: '$&; config.ShutdownOnRemove = false; joined := joinIndex(*data)',
    },
    { file: 'kv.go', find: '!must(raft.HasExistingState', replace: 'joined == 0 && $&' },
    { file: 'kv.go', find: 'route("/status"', replace: 'serveMembers(r, joined, route); $&' },
    { file: 'kv.mjs', find: /^/, replace: "import { members } from './extension.mjs';\n" },
    {
      file: 'kv.mjs',
      find: /ready: .*/,
      replace: "members, ready: async ({ address }) => (await call(address, 'ready')).value,",
    },
  ],
};

export const WITH_LEASES: Subject = {
  ...HASHICORP_RAFT,
  sources: [...HASHICORP_RAFT.sources, 'held-out/b'],
  edits: [
    {
      file: 'kv.go',
      find: 'flag.Parse()',
      replace: '$&; lease.self, lease.duration = *self, config.ElectionTimeout',
    },
    { file: 'kv.go', find: 'case "read":', replace: 'case "lease": lease.observe(c.Key); $&' },
    { file: 'kv.go', find: 's.state = restored', replace: '$&; lease.observe("")' },
    { file: 'kv.go', find: 'epoch, barrierEpoch', replace: 'epoch' },
    {
      file: 'kv.go',
      find: /began := .*?(?=s\.Lock)/s,
      replace: 'if err := lease.acquire(r, &epoch); err != nil { return reply{}, err }; ',
    },
    {
      file: 'kv.go',
      find: 'future := r.Apply',
      replace: 'if err := lease.takeOver(r, &epoch); err != nil { return reply{}, err }; $&',
    },
  ],
};

/** A replica that is far behind gets only the current version of each key. */
export const WITH_STATE_TRANSFER: Subject = {
  ...GOSSIP,
  edits: [
    {
      file: 'server.mjs',
      find: /return (log\.filter.*)/,
      replace:
        '{ const missing = $1 return missing.length > 50 ? missing.filter((update) => values.get(update.key) === update) : missing; }',
    },
  ],
};

export const SYNCOBJ = 'pysyncobj/syncobj.py';
const RECEIVE = '__onMessageReceived';
const SYNC = 'self.__raftLog.sync(self.__raftCurrentTerm, self.__votedForNodeId)';

/** Inserts lines before the statement that begins with `start`, with its indentation. */
function before(within: string, start: RegExp, ...lines: readonly string[]): Edit {
  return {
    file: SYNCOBJ,
    within,
    find: new RegExp(`^( +)${start.source}`, 'm'),
    replace: `${lines.map((line) => `$1${line}\n`).join('')}$&`,
  };
}

/** PySyncObj 0.3.11 loses writes by itself. Without these fixes, its own bugs would be credited to the mutants. */
export const FIXED_PYSYNCOBJ: Subject = {
  ...PYSYNCOBJ,
  sources: [...PYSYNCOBJ.sources, 'held-out/c'],
  edits: [
    // The log, the term, the vote and snapshots are durable before any message depends on them.
    { file: SYNCOBJ, find: 'from .journal import', replace: 'from extension import Journal as' },
    {
      file: 'pysyncobj/serializer.py',
      find: 'from .atomic_replace import',
      replace: 'from extension import replace_durably as',
    },
    {
      file: SYNCOBJ,
      find: /createJournal\(.*/,
      replace: '$&; self.__raftCurrentTerm, self.__votedForNodeId = self.__raftLog.ballot',
    },
    {
      file: SYNCOBJ,
      find: 'LocalCounter = 0',
      // Request IDs must not repeat after a restart.
      replace: `LocalCounter = random.getrandbits(60); send = self.__transport.send; self.__transport.send = lambda *args: ${SYNC} or send(*args)`,
    },
    // A forked child could replace a newer, received snapshot.
    { file: 'kv.py', find: 'autoTick=False', replace: '$&, useFork=False' },
    // Recovery keeps the entries after a snapshot.
    before(
      '__loadDumpFile',
      /if clearJournal/,
      'if self.__getEntries(data[2][1], 2) == [data[2], data[1]]: self.__deleteEntriesTo(data[2][1])',
      'self.__raftCommitIndex = max(self.__raftCommitIndex, data[1][1])',
    ),
    { file: SYNCOBJ, within: '__loadDumpFile', find: /logging.*/, replace: '$&; os._exit(1)' },
    // A leader commits only entries of its term, and counts only responses of its term.
    {
      file: SYNCOBJ,
      within: '_onTick',
      find: /while .*\n( +)nextCommitIndex.*/,
      replace:
        'for nextCommitIndex in range(max(self.__raftCommitIndex + 1, self.__noopIDx), self.__getCurrentLogIndex() + 1):',
    },
    {
      file: SYNCOBJ,
      within: '__sendNextNodeIdx',
      find: "'reset':",
      replace: "'term': self.__raftCurrentTerm, $&",
    },
    {
      file: SYNCOBJ,
      within: RECEIVE,
      find: "== 'next_node_idx'",
      replace: "$& and message['term'] == self.__raftCurrentTerm",
    },
    // A follower truncates only at a conflict, and commits only entries that match the leader's.
    before(
      RECEIVE,
      /if len\(prevEntries\)/,
      'while newEntries and len(prevEntries) > 1 and prevEntries[1][2] == newEntries[0][2]:',
      '    prevLogIdx, prevEntries, newEntries = prevLogIdx + 1, prevEntries[1:], newEntries[1:]',
      'if not newEntries: prevEntries = prevEntries[:1]',
    ),
    {
      file: SYNCOBJ,
      within: RECEIVE,
      find: /min\(leaderCommitIndex.*/,
      replace:
        "max(self.__raftCommitIndex, min(leaderCommitIndex, prevLogIdx + len(newEntries) if 'prevLogIdx' in message else 0))",
    },
    // A follower ignores a snapshot whose entries it has.
    {
      file: SYNCOBJ,
      within: '__sendAppendEntries',
      find: "'serialized':",
      replace: "'last': self.__raftLog[1], $&",
    },
    before(
      RECEIVE,
      /if \S+setTransmissionData/,
      "last = message['last']",
      'if last[1] <= self.__raftCommitIndex or self.__getEntries(last[1], 1) == [last]: return',
    ),
    // The response to a forwarded command may arrive after the command was applied.
    { file: SYNCOBJ, within: RECEIVE, find: /assert (idx.*)/, replace: 'if not $1: return' },
  ],
};
