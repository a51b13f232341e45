import { printable } from '../../../histories/text/printable.ts';

/** Maximum number of mistakes shown. Longer lists usually have a single cause. */
const MAX_LINES = 20;

/**
 * An error in the user's input. The CLI prints only its message and exits with code 64. Pass a list to report
 * several mistakes, one per line; line breaks and control characters within a line are escaped.
 */
export class UsageError extends Error {
  override readonly name: string = 'UsageError';

  constructor(message: string | readonly string[], options?: ErrorOptions) {
    super(
      typeof message === 'string' ? printable(message) : truncateLines(message).map(printable).join('\n'),
      options,
    );
  }
}

function truncateLines(lines: readonly string[]): readonly string[] {
  const more = lines.length - MAX_LINES;
  return more <= 1 ? lines : [...lines.slice(0, MAX_LINES), `and ${more} more`];
}
