import { column, type SqlSession } from '../shared/sql/session.ts';

const FLAG = ['ON', 'OFF'];

/** SQLite lists its pragmas without their types. These have a value, and waive no guarantee. */
const VALUES: Readonly<Record<string, readonly (string | number)[]>> = {
  analysis_limit: [1, 100],
  automatic_index: FLAG,
  cache_size: [0, 1, 10, -64],
  cache_spill: [1, 20, 'OFF'],
  cell_size_check: FLAG,
  encoding: ["'UTF-16le'", "'UTF-16be'"],
  journal_size_limit: [0, 1, 4_096],
  legacy_alter_table: FLAG,
  mmap_size: [0, 4_096, 2 ** 28],
  page_size: [512, 1_024, 8_192, 65_536],
  recursive_triggers: FLAG,
  reverse_unordered_selects: FLAG,
  secure_delete: ['FAST', ...FLAG],
  soft_heap_limit: [1, 2 ** 18],
  temp_store: ['FILE', 'MEMORY'],
  threads: [2],
  wal_autocheckpoint: [0, 2, 100],
};

/** Lists the pragmas of this version that native runs may draw, with their values. */
export async function readPragmas(session: SqlSession): Promise<typeof VALUES> {
  const names = await column(session, 'PRAGMA pragma_list');
  return Object.fromEntries(Object.entries(VALUES).filter(([name]) => names.includes(name)));
}
