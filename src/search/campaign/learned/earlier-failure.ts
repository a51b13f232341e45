// Converts between a finding and the form in which a series passes it on.

import { join } from 'node:path';
import { UsageError } from '../../../core/errors/usage-error.ts';
import { parseSpec } from '../../../core/spec/file/read-spec.ts';
import type { PastFailure } from '../../../core/spec/past-failure.ts';
import { recipeFor, withRecipe } from '../../../core/spec/recipe.ts';
import { type ResolvedSpec, resolveSpec } from '../../../core/spec/resolve.ts';
import type { TestSpec } from '../../../core/spec/test-spec.ts';
import type { Finding, Reduction } from '../../../findings/finding.ts';
import type { RunSummary } from '../../../findings/run-summary.ts';
import { recipeFileOf } from '../../../run/stored-runs/recipe-spec.ts';
import { registryWith } from '../../../run/user-files/registry-with.ts';
import { textIn } from '../../../store/plain-file.ts';
import { SPEC_FILE } from '../../../store/run-folder.ts';
import { buildId } from '../build.ts';
import type { CampaignResults } from '../campaign-results.ts';
import { type Learned, testKeyOf } from './learned.ts';

export type EarlierFailure = Learned['failures'][number];

type Context = Pick<CampaignResults, 'store' | 'tally'>;

/** An earlier failure as a regression test of the current module, or the reason why the module no longer permits its run. */
export type Regression = { readonly testId: string; readonly spec: TestSpec } & (
  | { readonly resolved: ResolvedSpec; readonly past: PastFailure }
  | { readonly rejection: string }
);

/** Undefined if the finding has no run that replays. */
export function earlierFailureOf(finding: Finding, { store, tally }: Context): EarlierFailure | undefined {
  const { id, symptom, kinds, needs, smallest, fastest } = finding;
  const specFile = smallest && join(store.folderOf(smallest), SPEC_FILE);
  const spec = specFile && textIn(specFile);
  // A native failure may depend on real threads.
  if (!spec || fastest.native?.notReproduced !== undefined) return undefined;
  const reduction = tally.findings.reductions.values().find(({ run }) => run === smallest);
  // The reduced run may belong to another test than the fastest run.
  const { original = fastest, fingerprint, ...kept } = reduction ?? {};
  const recipeFile = recipeFileOf({ specFile });
  return {
    id,
    symptom,
    summary: needs.length > 0 ? `${kinds[0]} after ${needs.join(', ')}` : kinds[0]!,
    test: testKeyOf(tally.specs.get(original.testId)!),
    spec,
    ...(recipeFile && { recipe: textIn(recipeFile) }),
    ...(fingerprint && { reduced: { build: buildId(), fingerprint, reduction: kept } }),
  };
}

/** Resolves a failure with the current module, assumptions and variables. */
export async function regressionOf(failure: EarlierFailure, { store, tally }: Context): Promise<Regression> {
  const dataOf = (text: string) => parseSpec(text, join(store.folderOf('earlier'), SPEC_FILE)).data;
  const data = dataOf(failure.spec);
  const tests = [...tally.specs];
  // The user may have edited the variant or removed the workload. The stored spec has both.
  const own =
    tests.find(([, spec]) => testKeyOf(spec) === failure.test) ??
    tests.find(([, { workload }]) => workload === data.workload);
  const [testId, current] = own ?? tests[0]!;
  const { system, model, variables } = current;
  const workload = own ? current.workload : data.workload;
  const inputOf = (stored: typeof data) => ({
    ...stored,
    system,
    workload,
    model,
    variables,
    seed: stored.seed ?? 0,
  });
  try {
    const registry = await registryWith(inputOf(data));
    const resolved = resolveSpec(inputOf(data), registry);
    const original = failure.recipe ? resolveSpec(inputOf(dataOf(failure.recipe)), registry) : resolved;
    const hasRecipe = original.spec.script === undefined;
    const recipe = hasRecipe ? recipeFor(resolved.spec, withRecipe(original.spec)) : undefined;
    return { testId, spec: resolved.spec, resolved, past: { anomalies: [], recipe, rate: failure.rate } };
  } catch (error) {
    if (!(error instanceof UsageError)) throw error;
    return {
      testId,
      spec: { ...current, ...inputOf(data) } as TestSpec,
      rejection: error.message.split('\n')[0]!,
    };
  }
}

/** The earlier reduction of a failure, if its replay was the very same run. */
export function reductionFor({ reduced }: EarlierFailure, replay: RunSummary): Reduction | undefined {
  if (reduced?.build !== buildId() || reduced.fingerprint !== replay.fingerprint) return undefined;
  return { ...(reduced.reduction as Reduction), fingerprint: reduced.fingerprint, trials: 0, took: 0 };
}
