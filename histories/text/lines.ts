/** Splits a stream of text chunks into lines. */
export class Lines {
  /** The number of lines passed to `onLine` so far. */
  count = 0;
  private partialLine = '';
  private readonly onLine: (line: string) => void;

  constructor(onLine: (line: string) => void) {
    this.onLine = onLine;
  }

  /** Calls `onLine` for each line that the chunk completes, without the line break. */
  push(chunk: string): void {
    let lineEnd = chunk.indexOf('\n');
    if (lineEnd < 0) {
      this.partialLine += chunk;
      return;
    }
    this.emitLine(this.partialLine + chunk.slice(0, lineEnd));
    let lineStart = lineEnd + 1;
    while ((lineEnd = chunk.indexOf('\n', lineStart)) >= 0) {
      this.emitLine(chunk.slice(lineStart, lineEnd));
      lineStart = lineEnd + 1;
    }
    this.partialLine = chunk.slice(lineStart);
  }

  /** The text after the last line break: an unterminated or truncated last line, or an empty string. */
  tail(): string {
    return this.partialLine;
  }

  private emitLine(line: string): void {
    this.count++;
    this.onLine(line);
  }
}
