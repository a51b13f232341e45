import type { Version } from './versions.ts';

/** A version of a server with its documented settings: all that differs between the campaigns of two rows. */
export interface Subject {
  readonly version: Version;
  readonly parameters?: Readonly<Record<string, string>>;
}

/** Distinguishes a row's bug from the other bugs of the same version. It is applied to finished runs, and never guides the campaign. */
export interface Signature {
  /** Matches `kind: message` of an anomaly, without the first sentence that names the guarantee. */
  readonly anomaly: RegExp;
  readonly workload?: string;
  readonly nodes?: number;
  /** Each must match a fault before the anomaly: its kind, or the name of a maintenance operation. */
  readonly faults?: readonly RegExp[];
  /** Matches none of these faults. */
  readonly without?: RegExp;
  /** Matches no anomaly of the run. It would show another bug, which can have the same effect. */
  readonly unless?: RegExp;
  /** Matches the log of a server, for bugs whose anomaly does not reveal its cause. */
  readonly log?: RegExp;
}

/** A published bug. */
export interface Row {
  readonly number: number;
  readonly bug: string;
  readonly system: string;
  readonly affected: Subject;
  /** Null if no fixed version or safe setting is available. */
  readonly control: Subject | null;
  readonly signature: Signature;
}

export const conda = (name: string, number: string, packages = [`${name}=${number}`]): Version => ({
  name,
  number,
  packages,
});
export const debian = (
  name: string,
  number: string,
  suite: string,
  packages: readonly string[],
): Version => ({
  name,
  number,
  suite,
  packages,
});
export const etcd = (number: string, suite: string): Subject => ({
  version: debian('etcd', number, suite, ['etcd-server']),
});
export const postgres = (number: string): Subject => ({ version: conda('postgresql', number) });
const mongodb = (number: string): Subject => ({ version: conda('mongodb', number) });
export const sqlite = (number: string): Subject => ({
  version: conda('sqlite', number, [`sqlite=${number}`, 'python']),
});
export const zookeeper = (number: string, suite: string): Subject => ({
  version: debian('zookeeper', number, suite, ['zookeeper', 'libzookeeper-java']),
});
export const using = ({ version }: Subject, parameters: Readonly<Record<string, string>>): Subject => ({
  version,
  parameters,
});

export const [ETCD_3_4, ETCD_3_5, ETCD_FIXED] = [
  etcd('3.4.23', 'bookworm'),
  etcd('3.5.16', 'trixie'),
  etcd('3.5.30', 'sid'),
];
export const NATS_2_9: Subject = { version: debian('nats', '2.9.10', 'bookworm', ['nats-server']) };
export const NATS_2_10: Subject = { version: debian('nats', '2.10.27', 'trixie', ['nats-server']) };
const MYSQL: Subject = { version: conda('mysql', '8.0.33', ['mysql-server=8.0.33', 'mysql-client=8.0.33']) };
const GALERA: Subject = {
  version: debian('mariadb', '10.11', 'bookworm', ['mariadb-server', 'mariadb-server-core']),
};
export const redis = (number: string): Subject => ({
  version: conda('redis', number, [`redis-server=${number}`]),
});

/** As in the clusters of Amazon RDS that Jepsen tested, a commit waits for one standby. */
const SYNCHRONOUS_STANDBY = { replication: 'streaming', settings: 'synchronous_standby_names=*' };

export const CRASH = /process\/kill|disk\/lose-unsynced/;
export const POWER_LOSS = /disk\/lose-unsynced/;
export const LOSS =
  /^(lost|stale-read|nonlinearizable|incompatible-order|revision-|corrupt-state|G-single-item-|G0|unconverged|missing)/;
/** Members whose revisions differ also deliver different events. */
const DIVERGED = /^(revision-|corrupt-state)/;
const CYCLE =
  /^(G[-012]|lost-update|incompatible-order|internal|fractured-read|duplicate-elements|wrong-total)/;

export type Data = readonly [
  bug: string,
  system: string,
  affected: Subject,
  control: Subject | null,
  signature: Signature,
];

const DATA: readonly Data[] = [
  [
    'etcd#14370: a single node loses an acknowledged write',
    'etcd',
    { version: conda('etcd', '3.4.3') },
    ETCD_3_4,
    { anomaly: LOSS, nodes: 1, faults: [CRASH] },
  ],
  [
    'etcd#20418: stale linearizable read',
    'etcd',
    ETCD_3_4,
    ETCD_FIXED,
    {
      anomaly: /^(stale|G-single-item-realtime|revision-order: \S+ \S+ get)/,
      faults: [/process\/pause/],
      without: CRASH,
    },
  ],
  [
    'etcd#15271: a watch goes back in time',
    'etcd',
    ETCD_3_4,
    ETCD_3_5,
    { anomaly: /^watch-order: .* it had reached/, workload: 'watch' },
  ],
  [
    'etcd#15220: a progress notification overtakes events',
    'etcd',
    ETCD_3_4,
    ETCD_3_5,
    { anomaly: /^early-progress/, workload: 'watch' },
  ],
  [
    'etcd#17529: watch events are lost',
    'etcd',
    ETCD_3_4,
    ETCD_3_5,
    { anomaly: /^watch-gap: .* skipped the write/, workload: 'watch', faults: [/compact/], unless: DIVERGED },
  ],
  [
    'etcd#18089: a deletion is not reported',
    'etcd',
    ETCD_3_4,
    ETCD_3_5,
    {
      anomaly: /^watch-gap: .* skipped the deletion/,
      workload: 'watch',
      faults: [/compact/],
      // After a restart, etcd#19179 has the same effect, in the control too.
      without: new RegExp(`${CRASH.source}|disk/e|maintenance/restart`),
      unless: DIVERGED,
    },
  ],
  [
    'etcd#17780: the revision decreases',
    'etcd',
    ETCD_3_4,
    ETCD_3_5,
    // The bug of the next row has the same effect.
    { anomaly: DIVERGED, faults: [/compact/, CRASH], without: /defragment|disk\/e/ },
  ],
  [
    'etcd#20271: defragmentation while a snapshot is applied',
    'etcd',
    ETCD_3_5,
    ETCD_FIXED,
    {
      // After a restart the member crashes, or serves the data that it had before the snapshot.
      anomaly: new RegExp(`^crashed|${LOSS.source}|${CYCLE.source}`),
      faults: [/defragment/, CRASH],
      without: /disk\/(?!slow|heal)/,
    },
  ],
  [
    // In place of PR 20616, in which a renewal overlaps the revocation. That history is linearizable, so no client can observe the bug.
    'etcd#20221: a watch on a future revision gets old events',
    'etcd',
    ETCD_3_5,
    ETCD_FIXED,
    { anomaly: /^watch-order: .* it was to start at/, workload: 'watch' },
  ],
  [
    'Jepsen, etcd 3.4.3: a lock is granted after its lease ended',
    'etcd',
    ETCD_3_4,
    ETCD_3_5,
    { anomaly: /^lock-without-lease/, workload: 'lease' },
  ],
  [
    'Jepsen, PostgreSQL 12.3: G2-item at serializable',
    'postgres',
    postgres('12.3'),
    postgres('13.2'),
    { anomaly: /^G2-item/ },
  ],
  [
    'PostgreSQL #17485: a concurrent index build misses rows',
    'postgres',
    postgres('14.3'),
    postgres('14.5'),
    { anomaly: /^corrupt-state: .*lacks matching index tuple/, faults: [/index/] },
  ],
  [
    'PostgreSQL: fsyncgate',
    'postgres',
    postgres('10.6'),
    postgres('11.3'),
    { anomaly: LOSS, faults: [/disk\/eio/] },
  ],
  [
    'Jepsen 2025: long fork across PostgreSQL replicas',
    'postgres',
    using(postgres('14.5'), { ...SYNCHRONOUS_STANDBY, 'standby-reads': 'true' }),
    using(postgres('14.5'), SYNCHRONOUS_STANDBY),
    { anomaly: /^(G-nonadjacent|prefix-violation|long-fork)/ },
  ],
  [
    "SQLite's WAL reset bug",
    'sqlite',
    sqlite('3.51.2'),
    sqlite('3.53.4'),
    { anomaly: new RegExp(`${LOSS.source}|${CYCLE.source}`), without: /disk\/eio/ },
  ],
  [
    'Jepsen, MongoDB 4.2.6: lost writes with w: 1',
    'mongodb',
    using(mongodb('4.2.6'), { 'write-concern': '1' }),
    mongodb('4.2.6'),
    // A single node loses such writes too, but without a rollback.
    { anomaly: LOSS, nodes: 3 },
  ],
  [
    'Jepsen, MongoDB 4.2.6: retried transactions',
    'mongodb',
    mongodb('4.2.6'),
    mongodb('4.2.8'),
    { anomaly: CYCLE },
  ],
  [
    'MongoDB 2024-04: sharded transactions miss writes',
    'mongodb',
    mongodb('6.0.12'),
    mongodb('6.0.16'),
    { anomaly: CYCLE, faults: [/chunk/] },
  ],
  [
    'Jepsen, MySQL 8.0.34: repeatable read loses updates',
    'mysql',
    using(MYSQL, { isolation: 'repeatable-read' }),
    MYSQL,
    { anomaly: CYCLE },
  ],
  [
    'Jepsen, MariaDB Galera: crashes lose commits',
    'mariadb-galera',
    using(GALERA, { 'judged-as': 'read-committed', settings: 'innodb_flush_log_at_trx_commit=0' }),
    using(GALERA, { 'judged-as': 'read-committed', settings: 'innodb_flush_log_at_trx_commit=1' }),
    // Galera also loses updates without any fault, which a set does not show.
    { anomaly: /^lost/, workload: 'set', faults: [CRASH] },
  ],
  [
    'NATS #4320: compare-and-set loses updates',
    'nats',
    NATS_2_9,
    NATS_2_10,
    { anomaly: /^lost-update: .* both found/, workload: 'register', without: /disk\// },
  ],
  [
    'Jepsen, NATS 2.12.1: acknowledges before fsync',
    'nats',
    NATS_2_10,
    using(NATS_2_10, { settings: 'jetstream.sync_interval=always' }),
    { anomaly: LOSS, faults: [POWER_LOSS], without: /disk\/eio/ },
  ],
  [
    'Jepsen, NATS 2.12.1: a corrupt minority loses data',
    'nats',
    NATS_2_10,
    null,
    { anomaly: LOSS, faults: [/disk\/(bit-flip|corrupt)/] },
  ],
  [
    'ZooKeeper: commits are lost when a follower syncs',
    'zookeeper',
    zookeeper('3.8.0', 'bookworm'),
    zookeeper('3.9.6', 'sid'),
    { anomaly: LOSS, faults: [CRASH] },
  ],
  [
    'Redis: ACL SAVE is not synced',
    'redis-sentinel',
    redis('7.0.4'),
    redis('7.2.0'),
    { anomaly: /^(crashed|corrupt-state): .*ACL/, faults: [POWER_LOSS] },
  ],
];

/** The development set: the bugs against which the campaign was tuned. */
export const ROWS: readonly Row[] = numbered(DATA);

export function numbered(data: readonly Data[]): Row[] {
  return data.map(([bug, system, affected, control, signature], i) => ({
    number: i + 1,
    bug,
    system,
    affected,
    control,
    signature,
  }));
}
