import { join } from 'node:path';
import type { History } from '../../../histories/history.ts';
import { UsageError } from '../../core/errors/usage-error.ts';
import { anomalyKinds, type Outcome } from '../../core/spec/outcome.ts';
import { REPORT_FILE } from '../../store/run-folder.ts';
import { DEFAULT_STORE, Store } from '../../store/store.ts';
import { writePage } from '../page/write-page.ts';

/** Kinds of failures that already have a page: those of other seeds would show the same. */
const shown = new Set<string>();

/**
 * Stores a failed run of a test runner in the store of the current folder, with a page for the first failure of each kind. Returns its place; nothing
 * where the disk fails, so that the message of the test is shown all the same. `replay`: the command that repeats the run, where its spec can't.
 */
export async function keepFailure(
  outcome: Outcome,
  history: History,
  replay?: string,
): Promise<Partial<ReturnType<Store['place']>>> {
  const store = new Store(DEFAULT_STORE);
  try {
    store.prepare();
    const run = store.keep(outcome, history, { replay });
    const { spec, valid, fingerprint } = outcome;
    store.note([{ spec, valid, fingerprint, run }]);
    const kind = [spec.system, ...spec.bugs, spec.workload, ...anomalyKinds(outcome)].join();
    if (valid === false && replay === undefined && !shown.has(kind)) {
      shown.add(kind);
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
