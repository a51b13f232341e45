import { type ResolvedSpec, resolveSpec } from '../src/core/spec/resolve.ts';
import type { Nanos } from '../src/core/world/nanos.ts';
import type { RunPool } from '../src/run/pool/run-pool.ts';
import { registry } from '../src/run/registry.ts';

/** Seeds that are tried to find a bug. */
export const MAX_SEEDS = 60;

/** The test of a system with this bug under the first seed with which it fails; undefined: none of them shows it. */
export async function firstFailing(
  pool: RunPool,
  system: string,
  bug: string,
  timeLimit: Nanos,
): Promise<ResolvedSpec | undefined> {
  const { spec } = resolveSpec({ system, bugs: [bug], timeLimit, seed: 1 }, registry);
  const seeds = Array.from({ length: MAX_SEEDS }, (_, i) => i + 1);
  const results = await pool.runInOneThread({ spec, seeds, store: '', keep: 'brought', untilInvalid: true });
  const last = results.at(-1);
  if (last?.state !== 'judged' || last.outcome.valid !== false) return undefined;
  return resolveSpec({ ...spec, seed: last.seed }, registry);
}
