import { LONG_TRANSACTIONS_TUNABLE } from '../shared/sql/long-transactions.ts';
import type { System } from '../toolkit.ts';

/** Settings that make eviction, checkpoints, vacuum and lock promotion happen within a short run. Valid in versions 10 to 18. */
export const TUNABLES: NonNullable<System['tunables']> = {
  shared_buffers: ['1MB', '4MB', '32MB'],
  wal_buffers: ['64kB', '4MB'],
  wal_compression: ['on', 'off'],
  checkpoint_timeout: ['30s', '5min'],
  commit_delay: [0, 1000],
  commit_siblings: [1, 5],
  bgwriter_delay: ['50ms', '200ms'],
  autovacuum_naptime: ['2s', '1min'],
  autovacuum_vacuum_threshold: [5, 50],
  vacuum_freeze_min_age: [0, 50_000_000],
  max_pred_locks_per_page: [2, 64],
  // With a low fill factor, a small table spans many pages, which are pruned as often as the full pages of a large table.
  'table.fillfactor': [10, 10, 50],
  ...LONG_TRANSACTIONS_TUNABLE,
};
