import { printable } from '../../../histories/text/printable.ts';

/** Most mistakes that are shown: more of them mostly have the same cause. */
const MAX_LINES = 20;

/**
 * The user asked for something that can't be: the message is all they need to see. Exit code 64. Of several mistakes each is a
 * line of its own, given as a list; within a line, names and paths that hold line breaks or control characters are escaped.
 */
export class UsageError extends Error {
  override readonly name: string = 'UsageError';

  constructor(message: string | readonly string[], options?: ErrorOptions) {
    super(typeof message === 'string' ? printable(message) : few(message).map(printable).join('\n'), options);
  }
}

function few(lines: readonly string[]): readonly string[] {
  const more = lines.length - MAX_LINES;
  return more <= 1 ? lines : [...lines.slice(0, MAX_LINES), `and ${more} more`];
}
