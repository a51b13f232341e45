import { closeSync, fstatSync, openSync, readSync, statSync } from 'node:fs';
import { Utf8Decoder } from '../../../histories/text/utf8.ts';

/** Maximum number of bytes read from the end of a log. Some runtimes dump every thread after the relevant message. */
const MAX_TAIL_BYTES = 1024 * 1024;

/** The file to which a process writes its output, across all restarts. */
export class ProcessLog {
  readonly file: string;
  private startOffset = 0;
  private readOffset = 0;
  private readonly decoder = new Utf8Decoder();

  constructor(file: string) {
    this.file = file;
  }

  /** Marks the position at which the output of the next start begins. */
  markStart(): void {
    this.startOffset = statSync(this.file, { throwIfNoEntry: false })?.size ?? 0;
    // A kill may have cut the last character short.
    if (this.readOffset === this.startOffset) this.decoder.end();
  }

  /** Yields the output since the last call, in chunks. */
  *newOutput(): Iterable<string> {
    const end = statSync(this.file, { throwIfNoEntry: false })?.size ?? 0;
    if (end <= this.readOffset) return;
    const descriptor = openSync(this.file, 'r');
    try {
      const bytes = Buffer.alloc(Math.min(MAX_TAIL_BYTES, end - this.readOffset));
      while (this.readOffset < end) {
        const length = readSync(descriptor, bytes, 0, bytes.length, this.readOffset);
        if (length === 0) return;
        this.readOffset += length;
        yield this.decoder.write(bytes.subarray(0, length));
      }
    } finally {
      closeSync(descriptor);
    }
  }

  /** Returns the output of the process since its last start. */
  sinceStart(): string {
    let descriptor: number;
    try {
      descriptor = openSync(this.file, 'r');
    } catch {
      // The process has not created its log.
      return '';
    }
    try {
      const end = fstatSync(descriptor).size;
      const from = Math.max(this.startOffset, end - MAX_TAIL_BYTES);
      const bytes = Buffer.alloc(Math.max(0, end - from));
      return bytes.toString('utf8', 0, readSync(descriptor, bytes, 0, bytes.length, from));
    } finally {
      closeSync(descriptor);
    }
  }
}
