import { INNODB_TUNABLES, SHORT_LOCK_WAITS } from '../shared/mysql/tunables.ts';
import type { System } from '../toolkit.ts';
import { galeraDeployment } from './deployment.ts';
import { PARAMETERS, type Settings } from './parameters.ts';

export const mariadbGalera: System = {
  name: 'mariadb-galera',
  about:
    'multi-primary MariaDB: every server accepts writes, and Galera certifies each transaction at commit',
  lecture: 'real servers',
  how: [
    'A transaction executes on a single server. At commit, its write set is sent to all servers in one total order, and each server makes the same decision: it aborts the transaction if a concurrent transaction earlier in that order wrote one of the same rows.',
    'Certification ignores reads, so the rows that a transaction has read may be overwritten concurrently (write skew). At repeatable read, MariaDB also lets a statement overwrite rows that are newer than its snapshot, so updates are lost even on one server. The test checks for snapshot isolation, which the documentation once claimed.',
    'A server applies the commits of other servers with a delay, so a read on another server may be stale. With --param sync-wait=true the read first waits for the server to catch up. Snapshot isolation permits stale reads; --param judged-as=strict-serializable does not.',
  ],
  sources: [
    'Kemme and Alonso, Database Replication for the Tired of Scalability, VLDB 2000',
    'MariaDB, Galera Cluster, mariadb.com/kb/en/galera-cluster',
    'Kingsbury, Jepsen: MariaDB Galera Cluster, 2015',
  ],
  assumes: { network: 'fair-loss', nodes: 'crash-recovery', timing: 'asynchronous' },
  guarantees: {
    safety: ['snapshot-isolation'],
    liveness: [
      'progress',
      'operations complete while a majority can communicate, about ten seconds after a server is lost',
    ],
  },
  promises: (parameters) => [(parameters as Settings)['judged-as']],
  bugs: {},
  slowStart: true,
  serves: { append: ['txn'], 'rw-register': ['txn'], sql: ['txn'], set: ['add', 'read'] },
  parameters: PARAMETERS,
  tunables: {
    ...INNODB_TUNABLES,
    wsrep_slave_threads: [1, 4],
    // Streaming replication sends a transaction in fragments before its commit. Versions before 10.4 ignore the option.
    'loose-wsrep_trx_fragment_size': [0, 0, 64],
  },
  // Use a small redo log, because each state transfer copies all of it.
  variants: [{ settings: `innodb_log_file_size=8M;${SHORT_LOCK_WAITS}` }],
  worlds: ['virtual', 'linux', 'running'],
  module: import.meta.url,
  deploy: galeraDeployment,
};
