import type { PageRun } from '../../run/page/page-task.ts';
import { writePage } from '../../run/page/write-page.ts';
import type { Terminal } from '../terminal/terminal.ts';

/** Writes a requested page and prints its path (to standard error with `--json`). An error does not change the verdict. */
export async function reportPage(
  file: string,
  runs: readonly PageRun[],
  { json }: { readonly json?: boolean | undefined },
  { momus, out, err, paint, paintErr }: Terminal,
): Promise<void> {
  const problem = await writePage({ file, momus, runs });
  if (problem === undefined) (json ? err : out)(`  ${paint.dim('report')}  ${file}`);
  else err(paintErr.yellow(`no report: ${problem}`));
}
