import { chmodSync, closeSync, openSync, readSync } from 'node:fs';

const BUFFER_BYTES = 64 * 1024;

/** A message from a program to its test. */
export interface MessageLine {
  /** The sending program's mark (its unique ID in the run). */
  readonly program: string;
  /** Send time on the monotonic clock, in ns. */
  readonly at: number;
  readonly what: unknown;
}

/**
 * The file to which all programs of a run append messages for their test, one JSON line each. A single file preserves
 * the order of messages across programs. Writes are unbuffered, so messages survive a kill. Each message is preceded by
 * an empty line, which separates it from a partial message of a killed program; partial messages are ignored.
 */
export class MessageFile {
  readonly file: string;
  private readonly descriptor: number;
  private readonly bytes = Buffer.alloc(BUFFER_BYTES);
  private offset = 0;
  private partialLine = '';

  constructor(file: string) {
    this.file = file;
    this.descriptor = openSync(file, 'ax+');
    // Programs may run as different users.
    chmodSync(file, 0o666);
  }

  /** Returns the messages written since the last call. */
  take(): MessageLine[] {
    let text = this.partialLine;
    for (;;) {
      const length = readSync(this.descriptor, this.bytes, 0, BUFFER_BYTES, this.offset);
      if (length === 0) break;
      this.offset += length;
      text += this.bytes.toString('latin1', 0, length);
    }
    if (text === this.partialLine) return [];
    const lines = text.split('\n');
    this.partialLine = lines.pop()!;
    return lines.flatMap((line) => parseLine(Buffer.from(line, 'latin1').toString()));
  }

  close(): void {
    closeSync(this.descriptor);
  }
}

function parseLine(line: string): MessageLine[] {
  try {
    return [JSON.parse(line)];
  } catch {
    return [];
  }
}
