import { closeSync, openSync, writeSync } from 'node:fs';
import { gzipSync } from 'node:zlib';
import { fileError } from '../history-file-error.ts';

/** Options of `JsonlWriter`. */
export interface LineWriterOptions {
  /** Number of characters to buffer before writing. 0 writes each line immediately. */
  readonly batch?: number;
}

/**
 * Streams lines to a file, gzipped if its name ends in `.gz`.
 *
 * Only whole lines are written. A killed process therefore loses the buffered batch and at worst leaves a truncated last
 * line, which the reader drops. To lose less, set `batch: 0` or call `flush` more often. In a gzipped file each batch is a
 * separate gzip member (RFC 1952, 2.2), so all batches before the last are readable.
 *
 * Every method throws a `HistoryFileError` if the file cannot be written. Unwritten data is kept, and a later `flush`
 * resumes at the byte where the disk was full.
 */
export class LineWriter {
  readonly path: string;
  private readonly fd: number;
  private readonly batch: number;
  private readonly gzip: boolean;
  private buffered = '';
  private unwritten: Uint8Array = new Uint8Array(0);
  private closed = false;

  /** Creates the file, or truncates it if it exists. */
  constructor(path: string, options: LineWriterOptions = {}) {
    this.path = path;
    this.batch = options.batch ?? 1 << 16;
    this.gzip = path.endsWith('.gz');
    try {
      this.fd = openSync(path, 'w');
    } catch (error) {
      throw fileError(path, 'write', error);
    }
  }

  /** Adds a line, given without its line break. */
  appendLine(line: string): void {
    this.buffered += `${line}\n`;
    if (this.buffered.length >= this.batch) this.flush();
  }

  /** Writes the buffer to the operating system, so that it survives the end of this process, but not a power failure. */
  flush(): void {
    this.writeOut();
    if (this.buffered === '') return;
    const bytes = Buffer.from(this.buffered);
    this.unwritten = this.gzip ? gzipSync(bytes) : bytes;
    this.buffered = '';
    this.writeOut();
  }

  /** Flushes and closes; closing again does nothing. */
  close(): void {
    if (this.closed) return;
    this.closed = true;
    try {
      this.flush();
    } finally {
      closeSync(this.fd);
    }
  }

  private writeOut(): void {
    try {
      while (this.unwritten.length > 0) {
        const written = writeSync(this.fd, this.unwritten);
        this.unwritten = this.unwritten.subarray(written);
      }
    } catch (error) {
      throw fileError(this.path, 'write', error);
    }
  }
}
