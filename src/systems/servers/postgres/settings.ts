import type { SqlSession } from '../shared/sql/session.ts';

/** The categories of `pg_settings` that decide how the server works, rather than what it does or how it is reached. */
const CATEGORIES =
  'Query Tuning|Resource Usage|Write-Ahead Log / (Settings|Checkpoints)|[Vv]acuum|Lock Management|Statement Behavior';

/** The settings of those categories that native runs never draw, by the reason. */
const EXCLUDED = [
  // They waive durability or isolation, or make results approximate.
  /fsync|^synchronous_commit|^full_page_writes|^wal_(level|sync_method)|transaction_|^session_replication|fuzzy/,
  // They make the server reject valid requests, or fail to start.
  /timeout|_wal_size|^temp_file_limit|^max_(stack|files|locks|worker|notify|prepared)|^restrict_/,
  // They depend on the machine, or slow the server down on purpose.
  /huge_page|shared_memory|^shared_buffers|^io_method|^file_(copy|extend)|^jit|delay|naptime|^vacuum_cost/,
];

interface Setting {
  readonly name: string;
  readonly vartype: string;
  readonly setting: string;
  readonly min_val: string | null;
  readonly max_val: string | null;
  readonly enumvals: readonly string[] | null;
}

/** Lists the settings that native runs may draw, each with its other values, or with values at its lower bound and above its default. */
export async function readSettings(session: SqlSession): Promise<Record<string, string[]>> {
  const { rows } = await session.query(
    `SELECT * FROM pg_settings WHERE category ~ '${CATEGORIES}' AND context <> 'internal' ORDER BY name`,
  );
  const entries = (rows as unknown as readonly Setting[])
    .filter(({ name }) => !EXCLUDED.some((pattern) => pattern.test(name)))
    .map((row) => [row.name, [...new Set(valuesOf(row))].filter((value) => value !== row.setting)] as const);
  return Object.fromEntries(entries.filter(([, values]) => values.length > 0));
}

function valuesOf({ vartype, setting, min_val: min, max_val: max, enumvals }: Setting): readonly string[] {
  if (vartype === 'bool') return ['on', 'off'];
  if (vartype === 'enum') return enumvals ?? [];
  if (vartype === 'string') return [];
  // The upper bound of a size would exhaust the memory.
  return [Number(min), Math.min(Number(max), Math.max(Number(min), 4 * Number(setting)))].map(String);
}
