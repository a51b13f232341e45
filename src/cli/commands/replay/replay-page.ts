import { writeFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import type { History } from '../../../../histories/history.ts';
import { UsageError } from '../../../core/errors/usage-error.ts';
import type { Outcome } from '../../../core/spec/outcome.ts';
import type { ResolvedSpec } from '../../../core/spec/resolve.ts';
import type { HappeningListener } from '../../../core/world/happening.ts';
import { exitCode } from '../../../findings/exit-codes.ts';
import { html } from '../../../report/html/html.ts';
import { shownRun } from '../../../report/html/shown-run.ts';
import { trialPage } from '../../../report/html/trial/trial-page.ts';
import { pageFor } from '../../../run/page/packed-run.ts';
import { shownTrial } from '../../../run/page/shown-trial.ts';
import { writePage } from '../../../run/page/write-page.ts';
import type { RecordedRun } from '../../../store/recorded-run.ts';
import { REPORT_FILE } from '../../../store/run-folder.ts';
import { VERSION } from '../../../version.ts';
import type { ReplayFlags } from '../../flags/flags.ts';
import { reportFile, withWriteErrors } from '../../reports/report-file.ts';
import type { Terminal } from '../../terminal/terminal.ts';

/** The page of a replayed run. */
export interface ReplayPage {
  readonly onHappening: HappeningListener;
  /** Writes the page once the run has been judged. Returns its path. */
  write(outcome: Outcome, history: History): string;
}

/** Creates the page for `--report`, or undefined without the flag. Throws a `UsageError` for an invalid file name. */
export function replayPage(
  resolved: ResolvedSpec,
  recorded: RecordedRun | undefined,
  run: string,
  { report }: ReplayFlags,
  { momus }: Terminal,
): ReplayPage | undefined {
  if (report === undefined) return undefined;
  const folder = recorded === undefined ? undefined : dirname(recorded.specFile);
  const defaultFile =
    folder === undefined ? `${basename(run).replace(/\.ya?ml$/, '')}.html` : join(folder, REPORT_FILE);
  const file = reportFile(report, defaultFile);
  const page = pageFor(resolved);
  return {
    onHappening: page.trace.onHappening,
    write(outcome, history) {
      const versions = [
        ['momus', VERSION],
        ['node', process.version],
      ] as const;
      const origin = { momus, run: folder && basename(folder), versions };
      const shown = shownRun(resolved, outcome, history, origin);
      const trial = shownTrial(outcome, history, momus, folder);
      const text = trial?.report
        ? trialPage(trial)
        : html(shown.title, [page.pack({ ...shown, trail: recorded?.trail })]);
      withWriteErrors('--report', file, () => writeFileSync(file, text));
      return file;
    },
  };
}

/** Writes the page of a real-time run from its records, since it cannot be replayed. Returns the exit code of its verdict. */
export async function showRecorded(
  recorded: RecordedRun | undefined,
  report: string | true,
  { momus, out }: Terminal,
): Promise<number> {
  if (recorded?.valid === undefined)
    throw new UsageError('--report: a real-time run can be shown only if it was stored and ran to its end');
  const folder = dirname(recorded.specFile);
  const file = reportFile(report, join(folder, REPORT_FILE));
  const problem = await writePage({ file, momus, runs: [{ folder }] });
  if (problem !== undefined) throw new UsageError(`--report: ${problem}`);
  out(file);
  return exitCode(recorded.valid);
}
