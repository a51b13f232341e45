import { join } from 'node:path';
import type { History } from '../../../histories/history.ts';
import { UsageError } from '../../core/errors/usage-error.ts';
import { anomalyKinds, type Outcome } from '../../core/spec/outcome.ts';
import { type Logs, REPORT_FILE } from '../../store/run-folder.ts';
import { DEFAULT_STORE, Store } from '../../store/store.ts';
import { writePage } from '../page/write-page.ts';

/** The failure kinds that already have a page. A page for another seed would add little. */
const kindsWithPage = new Set<string>();

/**
 * Stores a test runner's failed run in the current directory's store, and writes a page for the first failure of each
 * kind. Returns the run's location, or an empty object after a disk error so that the test's own message is still shown.
 * `replay` is the command that reproduces the run, if its spec cannot.
 */
export async function keepFailure(
  outcome: Outcome,
  history: History,
  replay?: string,
  logs?: Logs,
): Promise<Partial<ReturnType<Store['place']>>> {
  const store = new Store(DEFAULT_STORE);
  try {
    store.prepare();
    const run = store.keep(outcome, history, { replay, logs });
    const { spec, valid, fingerprint } = outcome;
    store.note([{ spec, valid, fingerprint, run }]);
    const kind = [spec.system, ...spec.bugs, spec.workload, ...anomalyKinds(outcome)].join();
    if (valid === false && replay === undefined && !kindsWithPage.has(kind)) {
      kindsWithPage.add(kind);
      const folder = store.folderOf(run);
      await writePage({
        file: join(folder, REPORT_FILE),
        momus: 'npx momus',
        runs: [{ folder, follows: true }],
      });
    }
    return store.place(run);
  } catch (error) {
    if (error instanceof UsageError) return {};
    throw error;
  }
}
