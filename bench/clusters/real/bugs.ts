// The distinct bugs behind the failures of the set `real`. A language model triaged them, by symptom and by the faults before it.
import { POWER_LOSS, type Signature } from '../../known-bugs/rows.ts';

export interface RealBug {
  /** The name of the subject. */
  readonly system: string;
  /** Begins with the upstream issue or fix, if the bug is published. */
  readonly name: string;
  readonly signature: Signature;
}

const DISK_ERROR = /^disk\/(eio|enospc)$/;
const MEMBERSHIP = /^members\//;

const of = (system: string, signatures: Readonly<Record<string, Signature>>): RealBug[] =>
  Object.entries(signatures).map(([name, signature]) => ({ system, name, signature }));

/** The server reports a gap in its log. A gap can cause any other symptom, so it excludes the other bugs. */
const LOG_GAP = /^forbidden-line: .*"log gap"/;
const STALE = /^(stale|stale-read|invisible-write):/;
const DIVERGED = /^(disagreement: .*"log entry"|(lost|missing|nonlinearizable|false-mismatch|cas-cycle):)/;

const ELECT = /^elect$/;

const OPENRAFT_0_9_26 = {
  'a deposed leader skips the entries that it has purged': { anomaly: LOG_GAP },
  'a leader stops, because it takes a closed replication channel for a storage error': {
    anomaly: /^crashed: .*replication channel closed/,
    unless: LOG_GAP,
  },
};
const OPENRAFT_0_9_24 = {
  '#1802: an entry is committed without a quorum': {
    anomaly: DIVERGED,
    nodes: 7,
    without: ELECT,
    unless: LOG_GAP,
  },
  '81e304b5: a follower gets no snapshot from a leader with a fully purged log': {
    anomaly: /^never-caught-up: .*purged its whole log/,
    unless: LOG_GAP,
  },
  'a leader that starts an election keeps its old leadership': {
    anomaly: new RegExp(`${DIVERGED.source}|${STALE.source}|^lost-update:`),
    faults: [ELECT],
    unless: LOG_GAP,
  },
  'panic: replication finds no entries': {
    anomaly: /^crashed: .*panicked at \S+replication\/mod\.rs/,
    unless: LOG_GAP,
  },
  ...OPENRAFT_0_9_26,
};
const OPENRAFT_0_9_10 = {
  "30cdf5fb: a restarted leader has lost its term's blank entry, and serves stale reads": {
    anomaly: STALE,
    faults: [/^(process\/kill|disk\/)/],
    without: ELECT,
    // A commit without a quorum can cause stale reads too.
    unless: new RegExp(`${LOG_GAP.source}|^lost:`),
  },
  ...OPENRAFT_0_9_24,
};

/** The bugs of both releases. */
const HASHICORP_RAFT = {
  'panic after a follower installs an older snapshot': { anomaly: /panic: log not found/ },
  '#697: a follower installs the same snapshot endlessly': { anomaly: /^livelock/ },
  'VerifyLeader succeeds on a former leader': { anomaly: /^stale/ },
  'no request succeeds again': { anomaly: /^never-recovered/ },
  'Bolt panics, because a failed sync of its meta page leaves it with the wrong freelist': {
    anomaly: /^crashed: (?!.*log not found)/,
    faults: [DISK_ERROR],
    // The panicking goroutine is in Bolt.
    log: /\[running\]:\n(.+\n)*?github\.com\/boltdb\/bolt\./,
  },
};

/** Offsets are those of the amd64 packages of Debian 12. */
export const REAL_BUGS: readonly RealBug[] = [
  ...of('libraft', {
    '524f735: entries of old terms are committed': {
      // The library stops if it has to truncate a committed entry.
      anomaly: /^(disagreement: .*"log entry"|lost|missing|invisible-write|stale|crashed: .*library stopped)/,
      without: DISK_ERROR,
    },
    'logs diverge after a disk error': {
      anomaly: /^(disagreement: .*"log entry"|lost|failed-write-read|crashed: .*library stopped)/,
      faults: [DISK_ERROR],
    },
    'a term has two leaders after the cluster had a sole voter': {
      anomaly: /both claimed "leader of term"/,
      faults: [MEMBERSHIP],
    },
    'segfault at 0x92d7': { anomaly: /SIGSEGV in libraft\S+0x92d7/ },
    'segfault at 0x7d25': { anomaly: /SIGSEGV in libraft\S+0x7d25/ },
    'segfault at 0x7904': { anomaly: /SIGSEGV in libraft\S+0x7904/ },
    'segfault at 0x1d705': { anomaly: /SIGSEGV in libraft\S+0x1d705/ },
    'segfault at 0x1d36a': { anomaly: /SIGSEGV in libraft\S+0x1d36a/ },
    'segfault at 0xd4d4': { anomaly: /SIGSEGV in libraft\S+0xd4d4/ },
    'heap corruption': { anomaly: /SIGABRT: (free|malloc|double free|corrupted)/ },
    'no restart: unexpected closed segment': { anomaly: /unexpected closed segment/ },
    'no restart: a closed segment is past the snapshot': {
      anomaly: /closed segment \S+ is past last snapshot/,
    },
    'no leader again after a removal': { anomaly: /^membership-stuck: .*"no leader"/, unless: /^crashed/ },
    'a configuration change never ends': {
      anomaly: /^membership-stuck: .*already in progress/,
      unless: /^crashed/,
    },
    'a node that joined again never finds the leader': {
      anomaly: /^never-recovered: .*"moved"/,
      faults: [MEMBERSHIP],
    },
    'no restart: invalid metadata file': { anomaly: /decode content of metadata/ },
  }),
  ...of('openvswitch', {
    '9d15da43b: no leader again, because leaving servers start no election': {
      anomaly:
        /^membership-stuck: .*never left.*(still a member|not completed joining|closed after a timeout)/,
      unless: /^crashed/,
    },
    'no leader again after the leader of two servers is kicked': {
      anomaly: /^membership-stuck: .*failed to send removal request/,
      unless: /^crashed/,
    },
    'segfault when a joining server compacts': { anomaly: /SIGSEGV in .*ovsdb-server\+0x2a299/ },
    'no restart: the commit index is past the log after a disk error': {
      anomaly: /advances commit index to \d+ but last log index/,
    },
    'no restart: the log has a gap after a full disk': { anomaly: /skips past expected index/ },
    'a server that restarts while it joins never becomes a member': {
      anomaly: /^membership-stuck: .*never joined.*step ready|server does not belong to cluster/,
      faults: [MEMBERSHIP],
    },
  }),
  ...of('seaweedfs', {
    'acknowledged files are lost in a power loss': {
      anomaly: /^(lost|missing|invisible-write|never-recovered: .*read chunk)/,
      faults: [POWER_LOSS],
    },
    'the masters elect no leader again': { anomaly: /^unresponsive: (master|volume)/ },
    'the masters stop with different topology IDs': { anomaly: /^crashed: master/ },
  }),
  ...of('hashicorp-raft', HASHICORP_RAFT),
  ...of('hashicorp-raft-1.7.3', {
    '#612: replication to a follower stops after it rejects a request': {
      anomaly: /^never-caught-up: .*returned false/,
      faults: [DISK_ERROR],
      unless: /^(livelock|crashed|never-recovered)/,
    },
    '#697, probably: a follower never catches up, although it gets snapshots': {
      anomaly: /^never-caught-up: /,
      without: DISK_ERROR,
      log: /installing snapshot on|failed to get previous log/,
    },
    ...HASHICORP_RAFT,
  }),
  ...of('openraft-0.9.10', OPENRAFT_0_9_10),
  ...of('openraft-0.9.24', OPENRAFT_0_9_24),
  ...of('openraft-0.9.26', OPENRAFT_0_9_26),
  ...of('pysyncobj', {
    'no restart: the journal is empty after a power loss': { anomaly: /cannot mmap an empty file/ },
    'no restart: the journal is torn': { anomaly: /struct\.error: unpack requires/ },
    'assertion: an applied index is used again': { anomaly: /assert idx > self\.__raftLastApplied/ },
    'acknowledged writes are lost in a power loss': {
      anomaly: /^(lost|missing|invisible-write|stale)/,
      faults: [POWER_LOSS],
    },
    'acknowledged writes are lost without a power loss': {
      anomaly: /^(lost|missing|invisible-write|stale)/,
      without: POWER_LOSS,
    },
    'no request succeeds again': { anomaly: /^(never-recovered|unresponsive)/ },
  }),
];
