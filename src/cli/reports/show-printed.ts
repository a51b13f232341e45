import { TESTER } from '../../core/function-test/run/tester.ts';
import { isSimulated } from '../../core/world/world.ts';
import { lastOutput } from '../../report/judgement.ts';
import { printedText } from '../../report/printed.ts';
import type { JudgedRun } from '../../run/pool/run-task.ts';
import type { Terminal } from '../terminal/terminal.ts';

/**
 * Shows what the programs of a test that is a function printed, at most so many lines; `rest` is the command that shows all. Of real programs,
 * which have logs, the last lines are shown. Answers whether there was anything.
 */
export function showPrinted(
  { printed, outcome }: JudgedRun,
  most: number,
  rest: string,
  { err, paintErr, width }: Terminal,
): boolean {
  const isReal = !isSimulated(outcome.spec.world);
  const { [TESTER]: _, ...hosts } = outcome.output ?? {};
  const parts = [
    ...(printed === undefined
      ? []
      : [printedText(printed, most, isReal ? 'they are not kept' : rest, { paint: paintErr })]),
    ...(isReal ? lastOutput(hosts, { width }, '  ') : []),
  ];
  if (parts.length > 0) err(parts.join('\n'));
  return parts.length > 0;
}
