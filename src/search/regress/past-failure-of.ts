import type { PastFailure } from '../../core/spec/past-failure.ts';
import { type Recipe, recipeFor, withRecipe } from '../../core/spec/recipe.ts';
import { isFunctionTest } from '../../core/spec/test-spec.ts';
import { anomaliesIn } from '../../findings/failure.ts';
import { symptomFieldsOf, withoutOtherCrashes } from '../../findings/saved-bug.ts';
import { scriptOf } from '../../run/perform/script-of.ts';
import { positionsIn } from '../../run/stored-runs/positions.ts';
import { keptSymptomsOf, recipeFileOf } from '../../run/stored-runs/recipe-spec.ts';
import { resolveStoredSpec } from '../../run/stored-runs/resolve-stored-spec.ts';
import type { RecordedRun } from '../../store/recorded-run.ts';

/** The failure of a stored run, for comparison with runs of a changed program. */
export async function pastFailureOf(run: RecordedRun): Promise<PastFailure> {
  const { anomalies, record } = run;
  const spec = run.spec();
  const { semantics } = spec;
  if (anomalies.length === 0) return { anomalies, semantics };
  const history = await run.history();
  const symptoms = keptSymptomsOf(run);
  const own = symptoms.length === 0 ? run : withoutOtherCrashes({ verdicts: run.verdicts }, symptoms);
  const hasCrash = own === run || anomaliesIn(own.verdicts).some(({ anomaly }) => anomaly.kind === 'crashed');
  const past = {
    semantics,
    anomalies: anomalies.filter((kind) => hasCrash || kind !== 'crashed'),
    ...symptomFieldsOf(own),
    rate: record?.rate,
    ...positionsIn(history, spec),
  };
  // A scripted spec already contains its faults.
  if (spec.script !== undefined) return { ...past, recipe: await storedRecipeOf(run) };
  // Use the drawn faults of a function test, since its history also has those that its code injects by itself.
  const faults = isFunctionTest(spec) ? record?.faults : scriptOf(history, spec).faults;
  return { ...past, faults };
}

/** The recipe of the run from which a campaign reduced this run. */
export async function storedRecipeOf(run: RecordedRun): Promise<Recipe | undefined> {
  const file = recipeFileOf(run);
  if (file === undefined) return undefined;
  const [reduced, original] = [await resolveStoredSpec(run.specFile), await resolveStoredSpec(file)];
  return recipeFor(reduced.spec, withRecipe(original.spec));
}
