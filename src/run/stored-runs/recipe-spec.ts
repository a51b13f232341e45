import { dirname, join } from 'node:path';
import { writeAtomically } from '../../store/atomic-write.ts';
import { isFile, textIn } from '../../store/plain-file.ts';
import type { RecordedRun } from '../../store/recorded-run.ts';
import { SPEC_FILE } from '../../store/run-folder.ts';
import type { Store } from '../../store/store.ts';
import { withStoreErrors } from '../../store/store-error.ts';

const RECIPE_FILE = 'recipe.yaml';
const SYMPTOMS_FILE = 'symptoms.txt';

/** Keeps, with a reduced run, the spec of the run that found its failure: the original nemeses, load, duration and settings. */
export function keepRecipe(store: Store, original: string, reduced: string): void {
  withStoreErrors(store.folder, () => {
    const specFile = join(store.folderOf(original), SPEC_FILE);
    const text = textIn(recipeFileOf({ specFile }) ?? specFile);
    if (text !== undefined) writeAtomically(join(store.folderOf(reduced), RECIPE_FILE), text);
  });
}

/** The spec file of the run from which a run was reduced; undefined for any other run. */
export function recipeFileOf({ specFile }: Pick<RecordedRun, 'specFile'>): string | undefined {
  const file = join(dirname(specFile), RECIPE_FILE);
  return isFile(file) ? file : undefined;
}

/** Records a symptom for which a run was reduced, since the run may still show other bugs. */
export function keepSymptom(store: Store, reduced: string, symptom: string): void {
  withStoreErrors(store.folder, () => {
    const file = join(store.folderOf(reduced), SYMPTOMS_FILE);
    writeAtomically(file, `${[...new Set([...linesIn(file), symptom])].join('\n')}\n`);
  });
}

/** The symptoms for which a campaign has reduced a run. */
export function keptSymptomsOf({ specFile }: Pick<RecordedRun, 'specFile'>): string[] {
  return linesIn(join(dirname(specFile), SYMPTOMS_FILE));
}

function linesIn(file: string): string[] {
  return textIn(file)?.split(/\r?\n/).filter(Boolean) ?? [];
}
