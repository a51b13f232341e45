import { chmodSync, closeSync, fstatSync, openSync, readSync } from 'node:fs';
import { join } from 'node:path';
import { temporaryDirectory } from '../../runtime/temporary-directory.ts';
import { JsonLines } from '../../text/json-lines.ts';

const CHUNK = 64 * 1024;

/** A temporary file to which real processes append lines for their test. */
export class LineInbox {
  private readonly directory = temporaryDirectory('momus-lines-');
  readonly file = join(this.directory.path, 'lines');
  private readonly descriptor = openSync(this.file, 'ax+');
  private readonly lines = new JsonLines();
  private readonly chunk = Buffer.alloc(CHUNK);
  private position = 0;

  constructor() {
    // Servers may run as other users.
    chmodSync(this.directory.path, 0o711);
    chmodSync(this.file, 0o666);
  }

  /** Yields the lines written since the last call. */
  *take(): Iterable<string> {
    // A program may write faster than its lines are read.
    const { size } = fstatSync(this.descriptor);
    while (this.position < size) {
      const length = readSync(this.descriptor, this.chunk, 0, CHUNK, this.position);
      if (length === 0) return;
      this.position += length;
      yield* this.lines.add(this.chunk.subarray(0, length));
    }
  }

  close(): void {
    closeSync(this.descriptor);
    this.directory.remove();
  }
}
