import { readFileSync, statSync } from 'node:fs';
import { printable } from '../../../core/text/in-quotes.ts';
import { hasFunctionTests } from '../../../run/user-files/declared-tests.ts';
import { otherRunnerOf } from '../../../run/user-files/reject-unrelated.ts';
import { exportsSystem } from '../../../run/user-files/static/required-export.ts';
import type { Terminal } from '../../terminal/terminal.ts';

/** If a file belongs to another test runner, prints the test that runs it, and returns true. */
export async function explainOtherRunner(
  path: string | undefined,
  { momus, err }: Terminal,
): Promise<boolean> {
  if (path === undefined || !/\.([cm]?[jt]sx?|py|json)$/.test(path)) return false;
  let source: string;
  try {
    if (!statSync(path).isFile()) return false;
    source = readFileSync(path, 'utf8').replace(/^\uFEFF/, '');
  } catch {
    // Loading the file reports why it is unreadable.
    return false;
  }
  const runner = otherRunnerOf(path, source);
  if (runner === undefined || hasFunctionTests(path)) return false;
  if (!/\.(py|json)$/.test(path) && exportsSystem(path, source)) return false;
  const { existingSuiteAdvice } = await import('../init/existing-suite.ts');
  err(existingSuiteAdvice(path, runner, momus).map(printable).join('\n'));
  return true;
}
