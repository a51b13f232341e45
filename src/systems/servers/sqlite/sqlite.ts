import { LONG_TRANSACTIONS_TUNABLE } from '../shared/sql/long-transactions.ts';
import type { System } from '../toolkit.ts';
import { sqliteDeployment } from './deployment.ts';
import { PARAMETERS } from './parameters.ts';

export const sqlite: System = {
  name: 'sqlite',
  about: 'several processes that share one SQLite database file on one host',
  lecture: 'real servers',
  how: [
    'Each client has its own process with a connection to the database file. File locks allow one writer at a time, so transactions are strictly serializable.',
    'With --param journal=wal a commit appends pages to a write-ahead log, readers keep a snapshot through an index in shared memory, and checkpoints copy the log into the database. In the other modes a writer saves the old pages in a rollback journal, and excludes readers while it commits.',
    'The entries of --param settings are pragmas, which every connection runs.',
  ],
  sources: [
    'SQLite, Write-Ahead Logging, sqlite.org/wal.html',
    'SQLite, Atomic Commit, sqlite.org/atomiccommit.html',
  ],
  assumes: { network: 'fair-loss', nodes: 'crash-recovery', timing: 'asynchronous' },
  guarantees: {
    safety: ['strict-serializable'],
    liveness: ['progress', 'operations complete while the host is up'],
  },
  bugs: {},
  serves: { sql: ['txn'], compare: ['request'] },
  parameters: PARAMETERS,
  tunables: {
    wal_autocheckpoint: [1, 1, 1, 32, 1000],
    page_size: [512, 4096, 16_384],
    cache_size: [4, 2000],
    mmap_size: [65_536, 16_777_216],
    journal_size_limit: [-1, 0, 65_536],
    auto_vacuum: ['NONE', 'FULL'],
    cell_size_check: ['ON'],
    secure_delete: ['ON', 'OFF'],
    ...LONG_TRANSACTIONS_TUNABLE,
  },
  variants: [
    { journal: 'wal', checkpoints: 'clients' },
    { journal: 'delete' },
    { journal: 'wal', begin: 'deferred', checkpoints: 'clients' },
    { journal: 'wal' },
    { journal: 'persist', begin: 'deferred' },
  ],
  worlds: ['virtual', 'linux', 'running'],
  module: import.meta.url,
  deploy: sqliteDeployment,
};
