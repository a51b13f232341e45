import { writeSync } from 'node:fs';
import { printable } from '../../../histories/text/printable.ts';

/** Begins each notice. A parent process forwards such lines from the standard error of its workers. */
export const NOTICE = 'momus: note: ';

/** Prints one line to standard error at once, even while a run keeps the event loop busy. */
export function printNotice(text: string): void {
  try {
    writeSync(2, `${NOTICE}${printable(text)}\n`);
  } catch {
    // A closed or full pipe must not fail the run.
  }
}
