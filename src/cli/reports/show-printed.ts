import { TESTER } from '../../core/function-test/run/tester.ts';
import { isSimulated } from '../../core/world/world.ts';
import { lastOutput } from '../../report/judgement.ts';
import { printedText } from '../../report/printed.ts';
import type { JudgedRun } from '../../run/pool/run-task.ts';
import type { Terminal } from '../terminal/terminal.ts';

/**
 * Prints up to `most` lines of a function test's program output. `rest` is the command that shows all of it. For real-time
 * runs, it prints the last lines of each host's log. Returns whether there was any output.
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
