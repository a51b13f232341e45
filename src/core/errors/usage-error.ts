import { printable } from '../../../histories/text/printable.ts';

/** Most mistakes that are shown: more of them mostly have the same cause. */
const MAX_LINES = 20;

/**
 * An error in the user's input. The CLI prints only its message and exits with code 64. Pass a list to report
 * several mistakes, one per line; line breaks and control characters within a line are escaped.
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
