import { formatSabotage, type Sabotage } from '../../core/faults/sabotage/sabotage.ts';
import type { TestSpec } from '../../core/spec/test-spec.ts';
import type { Seed } from '../../core/world/random.ts';
import { type MutantFate, STATUSES } from '../../run/mutants/fate.ts';
import type { Survey } from '../../run/mutants/survey.ts';
import type { RunPool } from '../../run/pool/run-pool.ts';
import type { RunResult } from '../../run/pool/run-task.ts';
import { type Mutant, planMutants } from './plan.ts';

/** A mutant with its result over all seeds. */
export interface MutantResult extends MutantFate {
  readonly sabotage: Sabotage;
  /** The seed that gave this result; absent if the mutant was not run. */
  readonly seed?: Seed | undefined;
  readonly runs: number;
}

/** Where the runs of a mutation test are performed. Nothing is written to the store. */
export interface Runner {
  readonly pool: RunPool;
  readonly store: string;
}

/** The spec of a mutant. Blind spots must not make it fail, or every mutant of a strict test would seem noticed. */
export function withSabotage({ strict: _, ...spec }: TestSpec, sabotage: Sabotage): TestSpec {
  return { ...spec, sabotage: formatSabotage(sabotage) };
}

function run(
  { pool, store }: Runner,
  spec: TestSpec,
  sabotage: Sabotage,
  seeds: readonly Seed[],
): Promise<RunResult[]> {
  return pool.run({
    spec: withSabotage(spec, sabotage),
    seeds,
    store,
    keep: 'failures',
    untilInvalid: false,
  });
}

/** Runs a test without sabotage, and records which hosts and operations could be sabotaged. */
export function runBaseline(runner: Runner, spec: TestSpec, seeds: readonly Seed[]): Promise<RunResult[]> {
  return run(runner, spec, { kind: 'observe', target: '' }, seeds);
}

/** Plans the mutants of a test. Returns undefined unless all baseline runs passed. */
export function mutantsOf(baseline: readonly RunResult[]): Mutant[] | undefined {
  const surveys = new Map<Seed, Survey>();
  for (const result of baseline) {
    if (result.state !== 'judged' || result.outcome.valid !== true || result.survey === undefined)
      return undefined;
    surveys.set(result.seed, result.survey);
  }
  return planMutants(surveys);
}

/** Runs a mutant with one seed after another, in growing batches, until the test notices it. */
export async function runMutant(
  runner: Runner,
  spec: TestSpec,
  { sabotage, seeds, obstacle }: Mutant,
): Promise<MutantResult> {
  const fates: (MutantFate & { readonly seed: Seed })[] = [];
  for (
    let from = 0;
    from < seeds.length && !fates.some(({ status }) => status === 'noticed');
    from = 2 * from + 1
  )
    for (const result of await run(runner, spec, sabotage, seeds.slice(from, 2 * from + 1)))
      fates.push({ ...fateOfResult(result), seed: result.seed });
  const [best] = fates.toSorted((a, b) => STATUSES.indexOf(a.status) - STATUSES.indexOf(b.status));
  return { sabotage, runs: fates.length, ...(best ?? { status: 'not-applicable', reason: obstacle }) };
}

function fateOfResult(result: RunResult): MutantFate {
  if (result.state === 'judged' && result.fate !== undefined) return result.fate;
  const why = result.state === 'crashed' ? result.error.split('\n')[0] : 'it was stopped';
  return { status: 'inconclusive', reason: `the run ended without a verdict: ${why}` };
}
