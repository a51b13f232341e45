import { closeSync, fstatSync, openSync, readSync, statSync } from 'node:fs';

/** Maximum number of bytes read from the end of a log. Some runtimes dump every thread after the relevant message. */
const MAX_TAIL_BYTES = 1024 * 1024;

/** The file to which a process writes its output, across all restarts. */
export class ProcessLog {
  readonly file: string;
  private startOffset = 0;

  constructor(file: string) {
    this.file = file;
  }

  /** Marks the position at which the output of the next start begins. */
  markStart(): void {
    this.startOffset = statSync(this.file, { throwIfNoEntry: false })?.size ?? 0;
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
