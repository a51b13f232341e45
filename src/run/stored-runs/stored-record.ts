import { activity } from '../../core/controller/activity.ts';
import { summarizeVerdicts } from '../../report/record/judged.ts';
import { type RunRecord, recordOf } from '../../report/record/record.ts';
import { openRun } from '../../store/recorded-run.ts';
import type { Store } from '../../store/store.ts';

const CUT_SHORT = 'the run was cut short, so nothing was checked';

/**
 * Builds the record of a stored run, given by id or path, without loading its system. `momus` is the command that the
 * user runs Momus with. Throws a `UsageError` if the run does not exist or cannot be read.
 */
export async function storedRecord(store: Store, run: string, momus: string): Promise<RunRecord> {
  const location = store.place(run);
  const recorded = openRun(location.folder);
  const { record: manifest, beyond, endedBy, output, verdicts, why } = recorded;
  const reason = recorded.reason ?? (recorded.valid === undefined ? CUT_SHORT : undefined);
  const history = await recorded.history();
  const { fingerprint, servers, programs, counts = activity(history) } = manifest ?? {};
  const fields = {
    spec: recorded.spec(),
    beyond,
    endedBy,
    output,
    counts,
    servers,
    programs,
    fingerprint,
    reason,
    why,
  };
  return recordOf(fields, summarizeVerdicts(verdicts, history), { momus, ...location });
}
