import { countOperationsAndFaults } from '../../core/controller/activity.ts';
import type { Outcome } from '../../core/spec/outcome.ts';
import { summarizeVerdicts } from '../../report/record/judged.ts';
import { type RunRecord, recordOf } from '../../report/record/record.ts';
import { explainedBy } from '../../report/trail/followed-write.ts';
import { openRun } from '../../store/recorded-run.ts';
import type { Store } from '../../store/store.ts';

const INTERRUPTED_REASON = 'the run was cut short, so nothing was checked';

/**
 * Builds a `RunRecord`, the summary that reports display, from the files of a stored test run. It does not load the
 * system under test. `idOrPath` identifies the run, and `momusCommand` is how the user invokes Momus, such as `npx
 * momus`. `select` may leave out anomalies, and with them their trail. Throws a `UsageError` if the run does not exist or cannot be read.
 */
export async function storedRecord(
  store: Store,
  idOrPath: string,
  momusCommand: string,
  select = ({ verdicts }: Pick<Outcome, 'spec' | 'verdicts'>) => verdicts,
): Promise<RunRecord> {
  const location = store.place(idOrPath);
  const storedRun = openRun(location.folder);
  // `beyond` lists the system's assumptions that faults were allowed to break. `endedBy` is the violation that ended
  // the run early, if any. `why` is the result of `momus why`: the point at which the failure became inevitable.
  const { record: manifest, beyond, endedBy, output, verdicts, why } = storedRun;
  // The reason why the run has no verdict, if it has none.
  const reason = storedRun.reason ?? (storedRun.valid === undefined ? INTERRUPTED_REASON : undefined);
  const history = await storedRun.history();
  const { fingerprint, servers, programs, counts = countOperationsAndFaults(history) } = manifest ?? {};
  const fields = {
    spec: storedRun.spec(),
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
  const selected = select({ spec: fields.spec, verdicts });
  const hasTrail = explainedBy(location.trail, verdicts, history);
  const isTrailShown =
    selected === verdicts || selected.some(({ anomalies: [first] }) => first && hasTrail(first));
  return recordOf(fields, summarizeVerdicts(selected, history), {
    momus: momusCommand,
    ...location,
    ...(!isTrailShown && { trail: undefined }),
  });
}
