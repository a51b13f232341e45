// A spec names positions by times and counters, which any change of the test or the program shifts. So its pass alone proves nothing.

import { type PastFailure, type Positions, runsForSignificance } from '../../core/spec/past-failure.ts';
import type { ResolvedSpec } from '../../core/spec/resolve.ts';
import type { TestSpec } from '../../core/spec/test-spec.ts';
import { DEFAULT_TRIALS } from '../../core/world/interleaving.ts';
import { seedsFrom } from '../../core/world/random.ts';
import type { RunPool } from '../../run/pool/run-pool.ts';
import type { RunResult } from '../../run/pool/run-task.ts';
import { lastBranchOf, positionsIn } from '../../run/stored-runs/positions.ts';
import type { Driver } from '../driver.ts';
import { historyOf } from '../shrink/trial-runs.ts';
import { findRecordedFaults, findScriptedFaults } from './moved-faults.ts';
import { Probes } from './probes.ts';
import { crashPointOf, isCrashState, searchAgain } from './saved-crash.ts';

/** The result of looking for the positions of a saved failure. It is empty if they were found and pass. */
export interface Recheck {
  /** Replaces the result of the saved spec: a search of crash points, or a run at a new position that did not pass. */
  readonly result?: RunResult | undefined;
  /** Why a pass does not show that the bug is fixed. */
  readonly doubt?: string | undefined;
}

interface RecheckOptions {
  readonly driver: Driver;
  /** The store's directory. */
  readonly store: string;
  /** The number of runs under other seeds that the caller makes. */
  readonly runs: number;
}

/** Tests the crash point, the aimed faults and the branch of a saved failure in the current program. */
export async function recheck(
  resolved: ResolvedSpec,
  past: PastFailure,
  options: RecheckOptions,
): Promise<Recheck> {
  const { spec } = resolved;
  // Each run of a trial under another seed searches for its bug.
  if (spec.trial !== undefined) return options.runs > 0 ? {} : searchForTrial(spec, options);
  if (isCrashState(spec)) return { result: await searchAgain(resolved, past.crashPoint, options) };
  const probes = new Probes(options.driver.pool, options.store);
  const faultDoubt = await (spec.script === undefined ? findRecordedFaults : findScriptedFaults)(
    spec,
    past,
    probes,
  );
  const branchDoubt = await findBranch(spec, past, probes, options.runs);
  if (probes.decisive !== undefined) return { result: probes.decisive };
  if (faultDoubt === undefined) return { doubt: branchDoubt };
  return { doubt: `${faultDoubt}; search again with momus test, and replace or delete this regression` };
}

async function searchForTrial(spec: TestSpec, { driver, store }: RecheckOptions): Promise<Recheck> {
  const search = { spec: { ...spec, interleave: DEFAULT_TRIALS }, seeds: [spec.seed] };
  const [result] = await driver.run({ ...search, store, keep: 'failures' });
  return result?.state === 'judged' && result.outcome.valid === true ? {} : { result };
}

/** Branches again from the saved moment. If the run no longer reaches the same state, only the old failure rate can justify a pass. */
async function findBranch(
  spec: TestSpec,
  { beforeBranch, rate }: PastFailure,
  probes: Probes,
  runs: number,
): Promise<string | undefined> {
  const last = lastBranchOf(spec);
  if (last === undefined) return undefined;
  const variants = seedsFrom(last.seed, 1 + Math.ceil(runs / 4))
    .slice(1)
    .map((seed): TestSpec => {
      const branch = { ...last, seed };
      if (spec.branch !== undefined) return { ...spec, branch };
      return { ...spec, steering: { ...spec.steering!, branches: spec.steering!.branches.with(-1, branch) } };
    });
  const [own] = await probes.try([spec, ...variants]);
  if (own === undefined || positionsIn(own.history, spec).beforeBranch === beforeBranch) return undefined;
  const needed = rate === undefined ? Number.POSITIVE_INFINITY : runsForSignificance(rate);
  if (runs >= needed) return undefined;
  const problem =
    beforeBranch === undefined
      ? 'the file names its branch only by a time'
      : 'the saved branch is gone: the run now differs before its branch point';
  return Number.isFinite(needed)
    ? `${problem}; other seeds can show a fix with --runs ${needed}`
    : `${problem}, and other seeds are not known to show the bug; search again with momus test --explore`;
}

/** Determines what the times and counters of a spec stand for. Returns undefined if the spec no longer fails. */
export async function locateFailure(spec: TestSpec, pool: RunPool): Promise<Positions | undefined> {
  const probes = new Probes(pool, '');
  const run = await probes.perform(spec);
  if (run.state !== 'judged' || run.outcome.valid !== false) return undefined;
  if (!isCrashState(spec)) return positionsIn(historyOf({ history: run.history! }), spec);
  const crashPoint = await crashPointOf(spec, probes);
  return crashPoint && { crashPoint };
}
