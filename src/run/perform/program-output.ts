import { format } from 'node:util';
import { printable } from '../../../histories/text/printable.ts';
import { CONSOLE_LEVELS } from '../../core/world/happening.ts';
import { harmless } from '../../report/harmless.ts';

/**
 * Directs `console` in this thread to standard error, and escapes its text as all text from outside. Standard output is for the results of a command,
 * which may be JSON.
 */
export function showProgramOutput(): void {
  for (const level of CONSOLE_LEVELS)
    console[level] = (...args: unknown[]) =>
      void process.stderr.write(
        `${harmless(
          format(...args)
            .split('\n')
            .map(printable)
            .join('\n'),
        )}\n`,
      );
}
