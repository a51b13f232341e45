import type { System } from '../../../../core/world/system.ts';

/** Settings of InnoDB that both MySQL and MariaDB accept, and that weaken no guarantee. */
export const INNODB_TUNABLES: NonNullable<System['tunables']> = {
  innodb_adaptive_hash_index: ['ON', 'OFF'],
  innodb_default_row_format: ['dynamic', 'compact', 'redundant'],
  innodb_max_dirty_pages_pct: [10, 90],
  innodb_purge_batch_size: [1, 300],
  innodb_lock_wait_timeout: [1, 50],
  table_open_cache: [64, 2000],
};
