/** Splits a stream of text chunks into lines. */
export class Lines {
  /** The number of lines passed to `onLine` so far. */
  count = 0;
  private rest = '';
  private readonly onLine: (line: string) => void;

  constructor(onLine: (line: string) => void) {
    this.onLine = onLine;
  }

  push(chunk: string): void {
    let end = chunk.indexOf('\n');
    if (end < 0) {
      this.rest += chunk;
      return;
    }
    this.take(this.rest + chunk.slice(0, end));
    let from = end + 1;
    while ((end = chunk.indexOf('\n', from)) >= 0) {
      this.take(chunk.slice(from, end));
      from = end + 1;
    }
    this.rest = chunk.slice(from);
  }

  /** The text after the last line break: an unterminated or truncated last line, or an empty string. */
  tail(): string {
    return this.rest;
  }

  private take(line: string): void {
    this.count++;
    this.onLine(line);
  }
}
