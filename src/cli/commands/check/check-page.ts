import type { Verdict } from '../../../../checkers/checker.ts';
import { counted } from '../../../core/text/counts.ts';
import { VERSION } from '../../../version.ts';
import { reportFile } from '../../reports/report-file.ts';
import { reportPage } from '../../reports/report-page.ts';
import type { Terminal } from '../../terminal/terminal.ts';
import type { CheckTask } from './check-task.ts';
import { tuplesOf } from './tuples.ts';

/** Result of checking a history. */
interface Checked {
  readonly events: number;
  readonly takenFor: string | undefined;
  readonly verdicts: readonly Verdict[];
}

/** Writes the page for a checked history and prints its path. */
export type CheckPage = (checked: Checked) => Promise<void>;

/** Creates the page writer for `--report`. Throws a `UsageError` if the file name is not valid for a page. */
export function checkPage(
  { file: name, path: history, format, flags }: Omit<CheckTask, 'from'>,
  terminal: Terminal,
): CheckPage {
  const { report = true, concurrentProcesses = false, json } = flags;
  const tuples = tuplesOf(flags);
  const baseName = history === name ? history.replace(/(\.[a-z]+){1,2}$/, '') : 'history';
  const file = reportFile(report, `${baseName}.html`);
  return async ({ events, takenFor, verdicts }) => {
    const facts = [
      ['events', counted(events, 'event')],
      ...(takenFor === undefined ? [] : [['detected as', takenFor]]),
      ['momus', VERSION],
    ] as [string, string][];
    const run = { history, name, format, tuples, concurrentProcesses, verdicts, facts };
    await reportPage(file, [run], { json }, terminal);
  };
}
