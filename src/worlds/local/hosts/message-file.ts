import { chmodSync, closeSync, openSync, readSync } from 'node:fs';

const MOST = 64 * 1024;

/** A message of a program to its test. */
export interface MessageLine {
  /** The mark of the program. */
  readonly program: string;
  /** By the monotonic clock, ns. */
  readonly at: number;
  readonly what: unknown;
}

/**
 * Messages of a run's programs to their test, a line of JSON each, in one file: so all stand in the order in which they
 * were sent, whichever program did it. Each is written at once, and stays when its program is killed. An empty line
 * before each separates it from a message that a killed program wrote only in part, which counts as never sent.
 */
export class MessageFile {
  readonly file: string;
  private readonly descriptor: number;
  private readonly bytes = Buffer.alloc(MOST);
  private at = 0;
  private rest = '';

  constructor(file: string) {
    this.file = file;
    this.descriptor = openSync(file, 'ax+');
    // Programs may be several users'.
    chmodSync(file, 0o666);
  }

  /** Takes the messages that have come since the last time. */
  take(): MessageLine[] {
    let text = this.rest;
    for (;;) {
      const length = readSync(this.descriptor, this.bytes, 0, MOST, this.at);
      if (length === 0) break;
      this.at += length;
      text += this.bytes.toString('latin1', 0, length);
    }
    if (text === this.rest) return [];
    const lines = text.split('\n');
    this.rest = lines.pop()!;
    return lines.flatMap((line) => parsed(Buffer.from(line, 'latin1').toString()));
  }

  close(): void {
    closeSync(this.descriptor);
  }
}

function parsed(line: string): MessageLine[] {
  try {
    return [JSON.parse(line)];
  } catch {
    return [];
  }
}
