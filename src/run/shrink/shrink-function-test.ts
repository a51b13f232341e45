import type { Outcome } from '../../core/spec/outcome.ts';
import type { ScriptedFault } from '../../core/spec/script.ts';
import { minimize } from './minimize.ts';
import { seedsLike } from './shrink.ts';
import { firstFailing, likeFirst, MAX_EVENTS, type ShrinkRunOptions } from './shrink-run.ts';
import {
  type FunctionSpec,
  sooner,
  sparingOneMore,
  waitingLess,
  withFaults,
  withLess,
} from './smaller-function-test.ts';
import { withoutPace } from './without-pace.ts';

/** A failing run, with its counts of operations, hosts and time. */
export interface SmallRun {
  readonly spec: FunctionSpec;
  readonly counts: Outcome['counts'];
}

export interface ShrinkFunctionOptions extends Pick<ShrinkRunOptions, 'pool' | 'onSmaller'> {
  /** Called after each step, with its name, the smallest run so far and the number of runs. */
  readonly onStep: (what: string, run: SmallRun, runs: number) => void;
}

/** Number of seeds with which each smaller value of a parameter is tried, because it changes the draws of the test. */
const SEEDS_FOR_PARAMETERS = 5;

/**
 * A smallest run of a function test that fails as one with these faults did, and the number of runs that the search took. It has the fewest
 * faults, on the fewest hosts, the smallest parameters and the least time. The code of the test stays as it is: only its author knows which
 * parts can be left out.
 */
export async function shrinkFunctionTest(
  { spec, verdicts, counts }: Outcome,
  faults: readonly ScriptedFault[],
  { pool, onStep, onSmaller }: ShrinkFunctionOptions,
): Promise<SmallRun & { readonly runs: number }> {
  const failure = likeFirst({ verdicts });
  let runs = 0;
  let events = 0;
  let best: SmallRun = { spec: { ...withoutPace(spec), script: { ...spec.script, faults } }, counts };
  /** Takes the first of these tests that fails; returns its index, or -1. */
  const attempt = async (candidates: readonly FunctionSpec[]): Promise<number> => {
    const { found, tried, spent } = await firstFailing(candidates, failure, pool, MAX_EVENTS - events);
    runs += tried;
    events += spent;
    if (found === undefined) return -1;
    best = { spec: found.spec, counts: found.outcome.counts };
    onSmaller?.(found.spec, failure.kind);
    return candidates.indexOf(found.spec);
  };
  const fewerFaults = async () => {
    const { spec: from } = best;
    await minimize(from.script.faults, (lists) => attempt(lists.map((some) => withFaults(from, some))));
  };
  const fewerHosts = async () => {
    while ((await attempt(sparingOneMore(best.spec))) >= 0);
  };
  const smallerParameters = async () => {
    for (const name of Object.keys(best.spec.systemParameters))
      while (
        (await attempt(withLess(best.spec, name).flatMap((one) => withSeeds(one, SEEDS_FOR_PARAMETERS)))) >= 0
      );
  };
  const lessTime = async () => {
    await attempt(waitingLess(best.spec));
    for (let i = 0; i < best.spec.script.faults.length; i++)
      while ((await attempt(sooner(best.spec, i))) >= 0);
  };

  onStep('as recorded', best, runs);
  // In steady mode the chance of a message doesn't depend on others, so that more can be left out.
  await attempt(withSeeds({ ...best.spec, script: { ...best.spec.script, steady: true } }));
  onStep('steady', best, runs);
  for (const [what, shrink] of [
    ['faults', fewerFaults],
    ['hosts', fewerHosts],
    ['time', lessTime],
    ['parameters', smallerParameters],
    ['time', lessTime],
    ['faults', fewerFaults],
  ] as const) {
    const before = best;
    await shrink();
    if (best !== before) onStep(what, best, runs);
  }
  return { ...best, runs };
}

/** The test under its own seed, and under others derived from it. */
function withSeeds(spec: FunctionSpec, most = Number.POSITIVE_INFINITY): FunctionSpec[] {
  return seedsLike(spec.seed)
    .slice(0, most)
    .map((seed) => ({ ...spec, seed }));
}
