import { format } from 'node:util';
import { printable } from '../../../histories/text/printable.ts';
import { CONSOLE_LEVELS } from '../../core/world/happening.ts';
import { escapeForOutput } from '../../report/escape.ts';

/**
 * Redirects this thread's `console` to standard error, escaping it like all untrusted text. Standard output is reserved
 * for the command's results, which may be JSON.
 */
export function showProgramOutput(): void {
  for (const level of CONSOLE_LEVELS)
    console[level] = (...args: unknown[]) =>
      void process.stderr.write(
        `${escapeForOutput(
          format(...args)
            .split('\n')
            .map(printable)
            .join('\n'),
        )}\n`,
      );
}
