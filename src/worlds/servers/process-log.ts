import { closeSync, fstatSync, openSync, readSync, statSync } from 'node:fs';

/** How much of the end of a log is read, bytes: some runtimes print every thread after the message that matters. */
const MOST = 1024 * 1024;

/** The file to which a process writes its output, across all restarts. */
export class ProcessLog {
  readonly file: string;
  private began = 0;

  constructor(file: string) {
    this.file = file;
  }

  /** Begins the log of the next start of the process. */
  markStart(): void {
    this.began = statSync(this.file, { throwIfNoEntry: false })?.size ?? 0;
  }

  /** Output of the process since it was last started. */
  sinceStart(): string {
    let descriptor: number;
    try {
      descriptor = openSync(this.file, 'r');
    } catch {
      // It never came so far.
      return '';
    }
    try {
      const end = fstatSync(descriptor).size;
      const from = Math.max(this.began, end - MOST);
      const bytes = Buffer.alloc(Math.max(0, end - from));
      return bytes.toString('utf8', 0, readSync(descriptor, bytes, 0, bytes.length, from));
    } finally {
      closeSync(descriptor);
    }
  }
}
