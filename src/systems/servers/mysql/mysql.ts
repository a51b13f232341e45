import { INNODB_TUNABLES, SHORT_LOCK_WAITS } from '../shared/mysql/tunables.ts';
import type { System } from '../toolkit.ts';
import { mysqlDeployment } from './deployment.ts';
import { PARAMETERS, type Settings } from './parameters.ts';

export const mysql: System = {
  name: 'mysql',
  about: 'one MySQL server with InnoDB, version 8.0 or newer',
  lecture: 'real servers',
  how: [
    'At --param isolation=serializable InnoDB uses two-phase locking: reads take shared locks on rows and on the gaps between them, and a deadlock aborts one transaction.',
    "At repeatable-read, MySQL's default, a SELECT reads the transaction's snapshot, but an UPDATE changes the newest committed row. A transaction can therefore lose updates and see part of another transaction, which both repeatable read and snapshot isolation forbid. --param judged-as selects the model to check.",
  ],
  sources: [
    'MySQL 8.0 Reference Manual, InnoDB Locking and Transaction Model',
    'Alvaro and Kingsbury, Jepsen: MySQL 8.0.34, 2023',
  ],
  assumes: { network: 'fair-loss', nodes: 'crash-recovery', timing: 'asynchronous' },
  guarantees: {
    safety: ['serializable'],
    liveness: ['progress', 'operations complete while the server is up'],
  },
  promises(parameters) {
    const { isolation, 'judged-as': model } = parameters as Settings;
    return [model === 'same' ? isolation : model];
  },
  bugs: {},
  slowStart: true,
  serves: { sql: ['txn'], compare: ['request'] },
  parameters: PARAMETERS,
  tunables: {
    ...INNODB_TUNABLES,
    max_binlog_size: [65_536, 1_073_741_824],
    // With the prefix, versions before 8.0.20 ignore the option.
    'loose-binlog_transaction_compression': ['ON', 'OFF'],
  },
  variants: ['serializable', 'read-committed'].map((isolation) => ({
    isolation,
    'judged-as': 'same',
    settings: SHORT_LOCK_WAITS,
  })),
  worlds: ['virtual', 'linux', 'running'],
  module: import.meta.url,
  deploy: mysqlDeployment,
};
