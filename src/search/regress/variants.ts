// The two sources of runs that may show a saved bug: its script, and its recipe.
import type { FailureRate, PastFailure } from '../../core/spec/past-failure.ts';
import { withoutBranches, withRecipe } from '../../core/spec/recipe.ts';
import type { ResolvedSpec } from '../../core/spec/resolve.ts';
import type { TestSpec } from '../../core/spec/test-spec.ts';
import { SECOND } from '../../core/world/nanos.ts';
import { exchanged, exchangesIn } from './exchange-nodes.ts';

/** An endless sequence of runs, by index. */
export type Variants = (index: number) => TestSpec;

/** Each purpose has its own seeds, so that a rate is not measured on the runs that selected its recipe. */
export type Purpose = 'select' | 'measure' | 'draw' | 'script' | 'long';

/** A test under new seeds. Unlike consecutive numbers, these seeds do not share the startup of their servers. */
export function drawsOf(test: TestSpec, purpose: Purpose): Variants {
  return (index) => ({ ...test, seed: `${String(test.seed).replaceAll('/', '_')}-${purpose}${index + 1}` });
}

/** The duration of a recipe whose original duration is lost, unless the script is longer or the system's default shorter. */
const GUESSED_DURATION = 10 * SECOND;

/** The test that a saved failure came from. Earlier releases lost its size when they shrank it, so the system's defaults fill in. */
export function recipeTestOf(resolved: ResolvedSpec, { recipe }: Pick<PastFailure, 'recipe'>): TestSpec {
  const { spec } = resolved;
  if (recipe !== undefined || resolved.kind === 'function' || spec.script?.operations === undefined)
    return withRecipe(spec, recipe);
  const { concurrency, timeLimit, settle } = resolved.defaults;
  return withRecipe(spec, {
    concurrency: Math.max(spec.concurrency, concurrency),
    timeLimit: Math.max(spec.timeLimit, Math.min(timeLimit, GUESSED_DURATION)),
    settle: Math.max(spec.settle, settle),
  });
}

/** The measured failure rate of the recipe. For a file without a recipe, it is the lowest rate that its figures permit. */
export function recipeRateOf(
  { script }: TestSpec,
  { rate, recipe, faults }: PastFailure,
): FailureRate | undefined {
  if (rate === undefined || recipe !== undefined) return rate;
  if (script?.operations !== undefined) return undefined;
  if (script?.faults.length === 0) return undefined;
  // Half of the runs may have repeated the recorded faults, and one may be the saved run itself.
  const biased = (script?.faults ?? faults ?? []).length > 0 ? Math.ceil(rate.runs / 2) : 1;
  return rate.failed > biased ? { failed: rate.failed - biased, runs: rate.runs - biased } : undefined;
}

/** The saved script, or the recorded faults as a script. Undefined if there is neither. */
export function scriptTestOf(spec: TestSpec, { faults = [], recipe }: PastFailure): TestSpec | undefined {
  // Shrinking may have removed the time to settle, which a correct system can need under another seed.
  if (spec.script !== undefined) return { ...withoutBranches(spec), settle: recipe?.settle ?? spec.settle };
  return faults.length === 0 ? undefined : { ...withoutBranches(spec), script: { faults } };
}

/**
 * The script with its nodes exchanged under the saved seed, since an edit may only have changed who wins an election. New seeds
 * follow, every second one with an exchange.
 */
export function scriptVariantsOf(resolved: ResolvedSpec, test: TestSpec, leaderChanges?: number): Variants {
  const all = exchangesIn(resolved, leaderChanges).map((one) => exchanged(test.script!, one));
  const scripts = [...new Map(all.map((script) => [JSON.stringify(script), script])).values()];
  const reseeded = drawsOf(test, 'script');
  return (index) => {
    if (index + 1 < scripts.length) return { ...test, script: scripts[index + 1]! };
    const i = index + 1 - scripts.length;
    return { ...reseeded(i), script: scripts[i % 2 === 0 ? 0 : ((i + 1) / 2) % scripts.length]! };
  };
}
