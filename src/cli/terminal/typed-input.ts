import { createInterface, type Interface } from 'node:readline';

/** Reads standard input on demand: line by line from a terminal, and otherwise in chunks. */
export class TypedInput {
  private lines: Interface | undefined;
  /** Lines that were typed before they were requested, as when several are pasted. */
  private readonly bufferedLines: string[] = [];
  private isOver = false;
  private waiting: ((line: string | null) => void) | undefined;
  // With an encoding set, a character that is split between chunks is buffered until it is complete.
  private readonly chunks = process.stdin.setEncoding('utf8')[Symbol.asyncIterator]();

  /** Returns the next line or chunk, or null at the end of input. `prompt` is shown only on a terminal. */
  async next(prompt: string): Promise<string | null> {
    if (process.stdin.isTTY) return this.nextLine(prompt);
    const { value, done } = await this.chunks.next();
    return done ? null : String(value);
  }

  private nextLine(prompt: string): Promise<string | null> | string | null {
    this.lines ??= this.open();
    const line = this.bufferedLines.shift();
    if (line !== undefined) return line;
    if (this.isOver) return null;
    this.lines.setPrompt(prompt);
    this.lines.prompt();
    return new Promise((resolve) => {
      this.waiting = resolve;
    });
  }

  private open(): Interface {
    const deliver = (line: string | null) => {
      const { waiting } = this;
      this.waiting = undefined;
      if (waiting !== undefined) waiting(line);
      else if (line !== null) this.bufferedLines.push(line);
    };
    return createInterface({ input: process.stdin, output: process.stderr })
      .on('line', (line) => deliver(`${line}\n`))
      .on('close', () => {
        this.isOver = true;
        deliver(null);
      });
  }

  close(): void {
    this.lines?.close();
    process.stdin.destroy();
  }
}
