// The evaluation set: further published bugs. The campaign is tuned on them (see ../README.md).
// A number refers to an issue or pull request of the server's repository, or to ZooKeeper's Jira.
import {
  CRASH,
  conda,
  type Data,
  ETCD_3_4,
  ETCD_3_5,
  ETCD_FIXED,
  LOSS,
  NATS_2_9,
  NATS_2_10,
  numbered,
  POWER_LOSS,
  type Row,
  redis,
  type Subject,
  zookeeper,
} from './rows.ts';

export const ETCD_OLD: Subject = { version: conda('etcd', '3.4.3') };
const [ZOOKEEPER, ZOOKEEPER_FIXED] = [zookeeper('3.8.0', 'bookworm'), zookeeper('3.9.6', 'sid')];

const DISK_ERROR = /disk\/e/;
/** Faults that damage files or fail calls, which have many effects of their own. */
export const DAMAGE = /disk\/(e|bit-flip|corrupt)/;
const ANY_DISK_FAULT = /disk\/(?!slow|heal)/;
export const RESTART = new RegExp(`${CRASH.source}|restart`);
const LOSS_OR_CRASH = new RegExp(`^crashed|${LOSS.source}`);
const BAD_METADATA = /stream metafile.*(checksums do not match|unexpected end of JSON)/i;

const DATA: readonly Data[] = [
  [
    'etcd#10219: no restart after a crash between the hard state and its snapshot',
    'etcd',
    ETCD_OLD,
    ETCD_3_4,
    { anomaly: /^crashed/, log: /state\.commit \d+ is out of range/ },
  ],
  [
    'etcd#11613: a defragmentation reuses the file of an interrupted one',
    'etcd',
    ETCD_OLD,
    ETCD_3_4,
    // Compacted revisions return on one member. etcd#17780 and etcd#20271 change the revision instead.
    {
      anomaly: /^corrupt-state: .*hash/,
      faults: [/defragment/, /compact/, CRASH],
      without: DAMAGE,
      unless: /^(revision-|crashed)/,
    },
  ],
  [
    'etcd#17425: a former leader revokes leases that were renewed',
    'etcd',
    ETCD_OLD,
    ETCD_3_5,
    { anomaly: /^early-expiry/, workload: 'lease', nodes: 3, without: CRASH },
  ],
  [
    'etcd#18055: a panic when two snapshots arrive in a short period',
    'etcd',
    ETCD_3_5,
    null,
    {
      anomaly: /^crashed/,
      log: /failed to open snapshot backend.*failed to find database snapshot file/,
      without: DAMAGE,
    },
  ],
  [
    'etcd#18842: a panic after an error during defragmentation',
    'etcd',
    ETCD_3_5,
    ETCD_FIXED,
    {
      anomaly: /^crashed/,
      faults: [/defragment/, DISK_ERROR],
      log: /invalid memory address or nil pointer dereference/,
    },
  ],
  [
    'NATS #4195: a kill while the metadata of a stream is rewritten',
    'nats',
    NATS_2_9,
    NATS_2_10,
    {
      anomaly: LOSS,
      faults: [RESTART],
      without: ANY_DISK_FAULT,
      log: BAD_METADATA,
    },
  ],
  [
    'NATS #4410: data is lost after a Raft snapshot was truncated',
    'nats',
    NATS_2_9,
    NATS_2_10,
    {
      anomaly: LOSS,
      without: /disk\/(bit-flip|corrupt)/,
      log: /Snapshot corrupt, too short/,
    },
  ],
  [
    'NATS #2055: a power loss damages the metadata of a stream',
    'nats',
    NATS_2_9,
    null,
    { anomaly: LOSS, faults: [POWER_LOSS], without: DAMAGE, log: BAD_METADATA },
  ],
  [
    'NATS #6459: a replica diverges after it quits during a catch-up',
    'nats',
    NATS_2_9,
    NATS_2_10,
    {
      anomaly: /^(lost:|unconverged|corrupt-state)/,
      // In a register, NATS #4320 has the same effect.
      workload: 'set',
      faults: [RESTART],
      without: ANY_DISK_FAULT,
      log: /Catchup for stream|last sequence mismatch/,
    },
  ],
  [
    'Redis #10737: the rename of the AOF manifest is not synced',
    'redis-sentinel',
    redis('7.0.0'),
    redis('7.2.11'),
    {
      // Lost users are the bug of ACL SAVE.
      anomaly: new RegExp(`(?!.*saved-users)${LOSS.source}|^crashed: .*(manifest|doesn't exist)`),
      // With replicas, lost writes are documented.
      nodes: 1,
      faults: [POWER_LOSS],
      without: DAMAGE,
    },
  ],
  [
    'Redis #10924: nodes.conf is overwritten in place',
    'redis-cluster',
    redis('7.0.0'),
    redis('7.2.11'),
    {
      anomaly: /^crashed/,
      faults: [CRASH],
      without: /disk\/(bit-flip|corrupt)/,
      log: /corrupted cluster config file/,
    },
  ],
  [
    'ZOOKEEPER-2332: no restart with an empty transaction log',
    'zookeeper',
    ZOOKEEPER,
    ZOOKEEPER_FIXED,
    { anomaly: LOSS_OR_CRASH, log: /EOFException[\s\S]{0,400}FileHeader\.deserialize/ },
  ],
  [
    'ZOOKEEPER-4394: a follower fails on a commit before NEWLEADER is acknowledged',
    'zookeeper',
    ZOOKEEPER,
    ZOOKEEPER_FIXED,
    { anomaly: LOSS_OR_CRASH, log: /NullPointerException[\s\S]{0,400}Learner\.syncWithLeader/ },
  ],
];

export const EVALUATION_ROWS: readonly Row[] = numbered(DATA);
