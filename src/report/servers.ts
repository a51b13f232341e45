import type { Servers } from '../core/spec/outcome.ts';

/** Lists the distinct servers of some runs: `db: PostgreSQL 15.18`. Undefined if there were none. */
export function serversText(all: readonly (Servers | undefined)[]): string | undefined {
  const each = all.flatMap((servers = {}) =>
    Object.entries(servers).map(([host, what]) => `${host}: ${what}`),
  );
  return each.length === 0 ? undefined : [...new Set(each)].join(' · ');
}
