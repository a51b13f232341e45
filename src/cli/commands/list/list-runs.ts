import { UsageError } from '../../../core/errors/usage-error.ts';
import { counted } from '../../../core/text/counts.ts';
import { EXIT } from '../../../findings/exit-codes.ts';
import { sanitizeName, table, widthOf } from '../../../report/layout.ts';
import { openRun } from '../../../store/recorded-run.ts';
import type { Store } from '../../../store/store.ts';
import type { Terminal } from '../../terminal/terminal.ts';

/** Maximum number of runs in the text listing. JSON output lists all. */
const MAX_LISTED = 50;

/** `momus list runs`: prints the stored runs with their verdicts, the newest first. Returns the exit code. */
export function listRuns(store: Store, json: boolean, terminal: Terminal): number {
  const runs = store.ids();
  const shown = (json ? runs : runs.slice(0, MAX_LISTED)).map((run) => {
    try {
      const { valid = 'unknown', anomalies } = openRun(store.folderOf(run));
      return { run, valid, anomalies };
    } catch (error) {
      // An unreadable run must not hide the others.
      if (!(error instanceof UsageError)) throw error;
      return { run, valid: 'unknown', anomalies: [], problem: error.message } as const;
    }
  });
  if (json) {
    terminal.out(JSON.stringify(shown, null, 2));
    return EXIT.valid;
  }
  const { paint } = terminal;
  const rows = shown.map(({ run, valid, anomalies, problem }) => [
    valid === true ? paint.green('✓') : valid === false ? paint.red('✗') : paint.yellow('?'),
    run,
    valid === true ? 'valid' : (problem ?? (sanitizeName(anomalies.join(', ')) || 'unknown')),
  ]);
  const tableText = table(rows);
  const isWide = tableText.split('\n').some((line) => widthOf(line) > terminal.columns);
  // In a narrow terminal, print the findings on a line below the run.
  const lines = isWide
    ? rows.map(([mark, run, result]) => `${mark}  ${run}\n     ${result}`).join('\n')
    : tableText;
  terminal.out(rows.length === 0 ? `no run is stored in ${store.runs}` : lines);
  const omitted = runs.length - shown.length;
  if (omitted > 0) terminal.out(paint.dim(`and ${counted(omitted, 'older run')}; --json lists all`));
  return EXIT.valid;
}
