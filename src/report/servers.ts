import type { Servers } from '../core/spec/outcome.ts';

/** Lists the distinct servers of some runs: `db: PostgreSQL 15.18`. Undefined if there were none. */
export function serversText(runs: readonly (Servers | undefined)[]): string | undefined {
  const entries = runs.flatMap((servers = {}) =>
    Object.entries(servers).map(([host, server]) => `${host}: ${server}`),
  );
  return entries.length === 0 ? undefined : [...new Set(entries)].join(' · ');
}
