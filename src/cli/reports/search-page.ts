import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { blindSpotsIn } from '../../../checkers/blind-spot.ts';
import { findingsPage } from '../../report/html/trial/trial-page.ts';
import { storedTrial } from '../../run/page/shown-trial.ts';
import { type RunResult, withFurther } from '../../run/pool/run-task.ts';
import type { Store } from '../../store/store.ts';
import type { Terminal } from '../terminal/terminal.ts';

/** The page of a search, in the directory of its first finding. */
const FINDINGS_FILE = 'findings.html';

/** If searches of interleavings have several findings, writes one page with all of them and prints its path. */
export async function writeSearchPage(
  results: readonly RunResult[],
  store: Store,
  isJson: boolean,
  { momus, out, err, paint, paintErr }: Terminal,
): Promise<void> {
  const judged = withFurther(results).filter((result) => result.state === 'judged');
  const folders = judged.flatMap(({ outcome, run }) =>
    outcome.spec.trial !== undefined && outcome.valid === false && run !== undefined
      ? store.folderOf(run)
      : [],
  );
  if (folders.length < 2) return;
  const file = join(folders[0]!, FINDINGS_FILE);
  const searches = judged.flatMap(({ searched, outcome }) =>
    searched ? { searched, spec: outcome.spec } : [],
  );
  const notes = searches.flatMap(({ searched, spec }) =>
    [...(searched.notes ?? []), ...blindSpotsIn(searched).map(({ text }) => text)].map((note) =>
      searches.length > 1 ? `${spec.workload}, seed ${spec.seed}: ${note}` : note,
    ),
  );
  try {
    const trials = await Promise.all(folders.map((folder) => storedTrial(folder, momus)));
    writeFileSync(
      file,
      findingsPage(
        trials.filter((trial) => trial !== undefined),
        notes,
      ),
    );
  } catch (error) {
    // The verdict stands without the page.
    return err(paintErr.yellow(`no page of all findings: ${(error as Error).message}`));
  }
  if (isJson) err(`all findings  ${file}`);
  else out(`  ${paint.dim('all findings')}  ${file}`);
}
