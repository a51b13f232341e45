import { writeSync } from 'node:fs';
import { printable } from '../../../histories/text/printable.ts';

/** Prefix of each notice. A parent process forwards such lines from the standard error of its workers. */
export const NOTICE = 'momus: note: ';

/** Prints one line to standard error synchronously, so that it appears even while a run blocks the event loop. */
export function printNotice(text: string): void {
  try {
    writeSync(2, `${NOTICE}${printable(text)}\n`);
  } catch {
    // A closed or full pipe must not fail the run.
  }
}
