/** The warning for a truncated last line. */
export const TRUNCATED_LINE_WARNING =
  'the last line is truncated, perhaps because its writer was killed, so it was left out';

/** Matches a final name or number that no quote or bracket terminates. */
const LAST_TOKEN = /(?<=\s)[\w:.+-]+$/;

/**
 * Detects a last line that may be truncated although it parses. Such a line has no line break, and its final token is a prefix
 * of another line's final token, as 11 is of 1137.
 */
export class LineEnds {
  private readonly ends = new Set<string>();

  /** Records the final token of a complete line. */
  add(line: string): void {
    const end = LAST_TOKEN.exec(line)?.[0];
    if (end !== undefined) this.ends.add(end);
  }

  /** Returns a warning if the last line may be truncated and should be dropped. */
  whyCut(line: string): string | undefined {
    const end = LAST_TOKEN.exec(line)?.[0];
    const longer = end && [...this.ends].find((other) => other.length > end.length && other.startsWith(end));
    if (!longer) return undefined;
    return `the last line has no line break, so ${end} may be the beginning of ${longer}, and the line was left out; if it is complete, end it with a line break`;
  }
}
