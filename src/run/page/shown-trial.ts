import { basename } from 'node:path';
import { OUTCOME_EVENT } from '../../../checkers/serial/outcome.ts';
import { SERIAL_CHECKER, serialVerdict, trialReportIn } from '../../../checkers/serial/serial.ts';
import type { History } from '../../../histories/history.ts';
import { Redactor } from '../../core/secrets/redactor.ts';
import { acceptedPaths } from '../../core/spec/accept.ts';
import type { Outcome } from '../../core/spec/outcome.ts';
import type { ShownTrial } from '../../report/html/trial/trial-page.ts';
import { commandForRun } from '../../report/record/commands.ts';
import { openRun } from '../../store/recorded-run.ts';
import { storeOptionOf } from '../../store/store.ts';
import { secretsOf } from '../secrets/redacted-run.ts';
import { inputsIn } from '../trials/inputs.ts';
import { titleOf } from '../trials/title.ts';

type Judged = Pick<Outcome, 'spec' | 'verdicts' | 'fingerprint' | 'servers'>;

/** Collects what a page shows about a trial with a violation. Returns undefined for any other run. `folder` is where it is stored. */
export function shownTrial(
  outcome: Judged,
  history: History,
  momus: string,
  folder?: string,
): ShownTrial | undefined {
  const { spec, verdicts, fingerprint, servers = {} } = outcome;
  const failed = verdicts.find(({ valid }) => valid === false);
  if (spec.trial === undefined || failed?.anomalies[0] === undefined) return undefined;
  // Release 0.5.0 stored no report, and did not redact its runs.
  const isOld = failed.checker === SERIAL_CHECKER && trialReportIn(verdicts) === undefined;
  const redactor = new Redactor(secretsOf(spec));
  const redacted = isOld ? redactor.redactHistory(history) : history;
  const current =
    isOld && history.fCode(OUTCOME_EVENT) >= 0
      ? [serialVerdict(redacted, acceptedPaths(spec.accept))]
      : verdicts;
  const operations = inputsIn(redacted)?.survey.operations ?? [];
  const { message, stack } = failed.anomalies[0];
  return {
    test: `${spec.workload} · ${basename(spec.system)}`,
    title: titleOf({ valid: false, verdicts }),
    anomaly: redactor.redact({ message, stack }),
    report: trialReportIn(current),
    requests: Object.fromEntries(operations.map(({ number, request }) => [number, request])),
    replay: folder && commandForRun('replay', { momus, run: basename(folder), store: storeOptionOf(folder) }),
    facts: [
      ['seed', String(spec.seed)],
      ...Object.entries(servers).map(([host, server]) => [`${host}:`, server] as const),
      ['fingerprint', fingerprint],
    ],
  };
}

/** Like `shownTrial`, for a stored run. It needs no replay, and does not load the test. */
export async function storedTrial(folder: string, momus: string): Promise<ShownTrial | undefined> {
  const recorded = openRun(folder);
  const { record, verdicts, valid } = recorded;
  if (record === undefined || valid !== false) return undefined;
  const spec = recorded.spec();
  return spec.trial && shownTrial({ ...record, spec, verdicts }, await recorded.history(), momus, folder);
}
