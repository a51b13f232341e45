import { TESTER } from '../../core/function-test/run/tester.ts';
import { isSimulated } from '../../core/world/world.ts';
import { lastOutput } from '../../report/judgement.ts';
import { printedText } from '../../report/printed.ts';
import type { JudgedRun } from '../../run/pool/run-task.ts';
import type { Terminal } from '../terminal/terminal.ts';

/**
 * Prints up to `maxLines` lines of a function test's program output. `fullOutputCommand` shows all of it. For a
 * real-time run, also prints the last lines of each host's log. Returns whether there was any output.
 */
export function showPrinted(
  { printed, outcome }: JudgedRun,
  maxLines: number,
  fullOutputCommand: string,
  { err, paintErr, width }: Terminal,
): boolean {
  const isRealTime = !isSimulated(outcome.spec.world);
  const { [TESTER]: _, ...hosts } = outcome.output ?? {};
  const parts = [
    ...(printed === undefined
      ? []
      : [
          printedText(printed, maxLines, isRealTime ? 'they are not kept' : fullOutputCommand, {
            paint: paintErr,
          }),
        ]),
    ...(isRealTime ? lastOutput(hosts, { width }, '  ') : []),
  ];
  if (parts.length > 0) err(parts.join('\n'));
  return parts.length > 0;
}
