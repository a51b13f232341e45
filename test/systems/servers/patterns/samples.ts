/** Text that a pattern of a built-in module must match. */
export interface Sample {
  /** The server's release and source file, or a file of Momus. The text is composed from that file's format strings. */
  readonly from: string;
  readonly text: string;
  /** For an assertion: what its groups capture. */
  readonly groups?: Readonly<Record<string, string>>;
  /** For text that Momus writes: a part that its file must still contain. */
  readonly literal?: string;
}

const KAFKA_LOAD =
  'ERROR CoordinatorRuntime - [GroupCoordinator id=1] Failed to load metadata from __consumer_offsets-0 with epoch 3 due to';
const AOF = 'the append only file appendonly.aof.1.incr.aof';

const REDIS: readonly Sample[] = [
  {
    from: 'Redis 8.12.2 and Valkey 9.2.2, rdb.c and server.c',
    text: "1:M # Can't handle RDB format version 13\n1:M # Fatal error loading the DB, check server logs. Exiting.",
  },
  {
    from: 'Redis 8.12.2 and Valkey 9.2.2, aof.c',
    text: `Unexpected end of file reading ${AOF}. You can: 1) Make a backup`,
  },
  {
    from: 'Redis 8.12.2, aof.c',
    text: `Bad file format reading ${AOF} at offset 9. make a backup of your AOF file, then use ./redis-check-aof --fix`,
  },
  {
    from: 'Valkey 9.2.2, aof.c',
    text: `Bad file format reading ${AOF}: make a backup of your AOF file, then use ./valkey-check-aof --fix`,
  },
];

/** The samples of each system. When a server has a new release, search its source for them, and update `from`. */
export const SAMPLES: Readonly<Record<string, readonly Sample[]>> = {
  antietcd: [{ from: 'antietcd 1.3.1, antilocker.js', text: 'Error: BUG: revision 7 not locked' }],
  etcd: [
    {
      from: 'etcd 3.7.5, raft.go of raft 3.7.0',
      text: '8e9e05c5 became leader at term 4',
      groups: { key: '4' },
    },
    { from: 'etcd 3.7.5, bootstrap.go', text: 'cannot fetch cluster info from peer urls: no response' },
    {
      from: 'etcd 3.7.5, bootstrap.go',
      text: 'error validating peerURLs {ClusterID:1}: member count is unequal',
    },
    { from: 'etcd 3.7.5, membership/cluster.go', text: 'panic: failed to find local ID in cluster members' },
    {
      from: 'etcd 3.7.5, txn/txn.go',
      text: '"msg":"unexpected error during txn with writes","error":"etcdserver: key not found"',
    },
    {
      from: 'a Go stack trace with the package names of etcd 3.5, whose bug is fixed',
      text: 'invalid memory address or nil pointer dereference\ngo.etcd.io/bbolt.(*Tx).Bucket\nbackend.(*batchTx).UnsafeRange',
    },
    {
      from: 'checkers/watches/watch.ts',
      text: 'it had skipped the deletion of "k1"',
      literal: 'had skipped ${',
    },
    {
      from: 'checkers/watches/watch.ts',
      text: 'that message lacks the deletion of "k1"',
      literal: 'message lacks ${',
    },
    {
      from: 'checkers/watches/change-log.ts',
      text: 'it had skipped the deletion of "k1"',
      literal: "'the deletion of'",
    },
    {
      from: 'src/systems/servers/etcd/maintenance.ts',
      text: '{"operation":"defragment"}',
      literal: 'defragment: {',
    },
    {
      from: 'src/systems/servers/etcd/procedures.ts',
      text: 'the new cluster has 2 members instead of 1, because it has kept a learner',
      literal: "', because it has kept a learner'",
    },
    {
      from: 'src/systems/servers/etcd/comparison.ts',
      text: 'differ in store revision',
      literal: "'store revision'",
    },
    {
      from: 'src/systems/servers/etcd/requests.ts',
      text: '["request",{"command":"Txn","success":[{"request_range":{}}]},{"error":"etcdserver: permission denied"}]',
      literal: 'request_range: ',
    },
    {
      from: 'src/systems/servers/etcd/requests.ts',
      text: '["request",{"command":"Txn","success":[{"request_put":{"ignore_value":true}}]}]',
      literal: 'ignore_value: true',
    },
  ],
  kafka: [
    {
      from: 'Kafka 4.4.0, QuorumState.java and LeaderState.java',
      text: 'Completed transition to Leader(localVoterNode=VoterNode(), epoch=5, epochStartOffset=9) from CandidateState(epoch=4)',
      groups: { key: '5' },
    },
    {
      from: 'Kafka 4.0.0, CoordinatorRuntime.java',
      text: `${KAFKA_LOAD} java.lang.IllegalStateException: a reason.`,
    },
    ...['Replaying', 'Deserializing'].map((step) => ({
      from: 'Kafka 4.4.0, CoordinatorRuntime.java and CoordinatorLoaderImpl.java',
      text: `${KAFKA_LOAD} ${step} record R from __consumer_offsets-0 failed..`,
    })),
    {
      from: 'Kafka 4.4.0, TransactionStateManager.scala',
      text: 'Error loading transactions from transaction log __transaction_state-0',
    },
    {
      from: 'Kafka 4.4.0, LoggingFaultHandler.java and SharedServer.scala',
      text: 'Encountered metadata publishing fault: Error applying topics delta',
    },
    {
      from: 'checkers/kafka/log-anomalies.ts',
      text: 'its transaction had committed',
      literal: 'transaction had committed',
    },
    {
      from: 'checkers/kafka/group-positions.ts',
      text: 'no member of the group had consumed',
      literal: 'no member of the group',
    },
  ],
  'mariadb-galera': [
    {
      from: 'Galera 26.4.27, gcs_core.cpp',
      text: 'Failed to open backend connection: -110 (Connection timed out)',
    },
  ],
  mongodb: [
    {
      from: 'MongoDB 8.3.7, the strings of mongod',
      text: '"msg":"Election succeeded, assuming primary role","attr":{"term":12}}',
      groups: { key: '12' },
    },
    {
      from: 'the text log of MongoDB before 4.4',
      text: 'I  ELECTION [replexec-1] election succeeded, assuming primary role in term 12',
      groups: { key: '12' },
    },
  ],
  nats: [
    {
      from: 'checkers/linearizable/register/proof.ts',
      text: 'cas 3 and cas 4 both found 1 and succeeded.',
      literal: 'both found ${',
    },
    {
      from: 'src/systems/servers/nats/compare/requests.ts',
      text: '{"headers":{"Nats-Expected-Last-Msg-Id":"a"}}',
      literal: "'Nats-Expected-Last-Msg-Id'",
    },
  ],
  postgres: [
    { from: 'PostgreSQL 19.0, miscinit.c', text: 'FATAL:  lock file "postmaster.pid" is empty' },
    { from: 'PostgreSQL 19.0, backend_startup.c', text: 'the database system is in recovery mode' },
    {
      from: 'Patroni 5.0.0, dcs/etcd.py',
      text: 'etcd.EtcdConnectionFailed: No more machines in the cluster',
    },
    {
      from: 'src/worlds/servers/supervisor.ts',
      text: JSON.stringify(['process/not-ready', 'lock file "postmaster.pid" is empty']),
      literal: "'process/not-ready'",
    },
  ],
  'redis-cluster': [
    ...REDIS,
    {
      from: 'Redis 8.12.2 and Valkey 9.2.2, cluster_legacy.c',
      text: 'Unrecoverable error: corrupted cluster config file "".',
    },
  ],
  'redis-sentinel': REDIS,
  zookeeper: [
    {
      from: 'ZooKeeper 3.10.0, Leader.java',
      text: 'Have quorum of supporters, sids: [[1, 2]]; starting up and setting last processed zxid: 0x1a00000000',
      groups: { key: '0x1a' },
    },
    {
      from: 'ZooKeeper 3.10.0, QuorumPeer.java',
      text: 'The current epoch, 1, is older than the last zxid, 8589934592',
    },
    {
      from: 'ZooKeeper 3.10.0, FileTxnSnapLog.java',
      text: 'No snapshot found, but there are log entries. Something is broken!',
    },
    {
      from: 'ZooKeeper 3.10.0, ZKDatabase.java',
      text: 'Committed proposal cached out of order: 0x9 is not the next proposal of 0x5',
    },
  ],
};

/** Lines of healthy servers, or of bugs that no label may cover, which resemble a sample. */
export const NEAR_MISSES: Readonly<Record<string, readonly string[]>> = {
  // Kafka 4.4.0, CoordinatorLoaderImpl.java.
  kafka: [
    `${KAFKA_LOAD} Stopped loading records from __consumer_offsets-0 because the partition is not online or is no longer the leader..`,
    `${KAFKA_LOAD} Coordinator loader is closed..`,
  ],
  'redis-sentinel': ['Bad file format reading the append only file appendonly.aof.1.base.aof'],
};

/** The names of the servers' own assertions about errors, which are the kinds of their anomalies. */
export const SERVER_ASSERTIONS: Readonly<Record<string, readonly string[]>> = {
  // NATS 2.15.4: filestore.go, jetstream_cluster.go, raft.go and stream.go.
  nats: [
    'Consumer encountered write error',
    'Filestore encountered read error',
    'Filestore encountered write error',
    'Filestore msg block encountered flush error',
    'Filestore msg block encountered read error',
    'Filestore msg block encountered sync error',
    'Filestore msg block encountered write error',
    'Meta group encountered write error',
    'Raft encountered write error',
    'Stream encountered write error',
    'Stream snapshot flush failed',
  ],
};
