import { INNODB_TUNABLES, SHORT_LOCK_WAITS } from '../shared/mysql/tunables.ts';
import type { System } from '../toolkit.ts';
import { galeraDeployment } from './deployment.ts';
import { PARAMETERS, type Settings } from './parameters.ts';

export const mariadbGalera: System = {
  name: 'mariadb-galera',
  about:
    'MariaDB on several servers, all of which take writes; Galera certifies each transaction at its commit',
  lecture: 'real servers',
  how: [
    'A transaction runs on one server alone. At its commit what it has written is sent to all in one total order, and each server decides alike: it is aborted if somebody before it in the order has written one of the same rows since it began.',
    'Certification ignores reads, so the rows that a transaction has read may be overwritten concurrently (write skew), and since MariaDB lets a statement at repeatable read write over rows that are newer than its snapshot, updates are lost even on one server. It is judged as if it gave snapshot isolation, as its documentation once said.',
    'A server applies what others have committed a little later, so a read on another server may be stale; with --param sync-wait=true it first waits. Snapshot isolation permits that; --param judged-as=strict-serializable does not.',
  ],
  sources: [
    'Kemme and Alonso, Database Replication for the Tired of Scalability, VLDB 2000',
    'MariaDB, Galera Cluster, mariadb.com/kb/en/galera-cluster',
    'Kingsbury, Jepsen: MariaDB Galera Cluster, 2015',
  ],
  assumes: { network: 'fair-loss', nodes: 'crash-recovery', timing: 'asynchronous' },
  guarantees: {
    safety: ['snapshot-isolation'],
    liveness: ['operations complete while a majority can communicate, about ten seconds after one is lost'],
  },
  promises: (parameters) => [(parameters as Settings)['judged-as']],
  bugs: {},
  slowStart: true,
  serves: { append: ['txn'], 'rw-register': ['txn'], sql: ['txn'], set: ['add', 'read'] },
  parameters: PARAMETERS,
  tunables: { ...INNODB_TUNABLES, wsrep_slave_threads: [1, 4] },
  // Each state transfer copies the whole redo log.
  variants: [{ settings: `innodb_log_file_size=8M;${SHORT_LOCK_WAITS}` }],
  worlds: ['linux', 'virtual', 'running'],
  module: import.meta.url,
  deploy: galeraDeployment,
};
