import { constants, readlinkSync } from 'node:fs';
import { basename } from 'node:path';
import type { Revisit } from '../../../../histories/revisit-events.ts';
import { isRuntimeFile } from '../../../core/faults/storage/runtime-files.ts';

/** The most revisits that a disk reports before one of them is a read. */
const MAX_REPORTS = 100;

/** Reports how programs turn to the files that they wrote before a power loss. The first read ends the reports. */
export class Revisits {
  private readonly files = new Set<string>();
  private readonly reported = new Set<string>();
  /** The programs that have opened a file for writing. */
  private readonly writers = new Set<string>();
  private readonly report: (revisit: Revisit) => void;
  private hasRead = false;

  constructor(report: (revisit: Revisit) => void) {
    this.report = report;
  }

  /** Adds the written files of a disk that loses power. */
  add(files: readonly string[]): void {
    for (const file of files) if (!isRuntimeFile(file)) this.files.add(file);
  }

  /** A program that never writes to the disk does not own the data: it may be a `tail` of the log in a start script. */
  noteOpen(pathOf: () => string, flags: number, pid: number): void {
    if (this.hasRead) return;
    const program = programOf(pid);
    if (flags & (constants.O_WRONLY | constants.O_RDWR)) this.writers.add(program);
    if (this.writers.has(program)) this.note(pathOf, flags & constants.O_WRONLY ? 'write' : 'read');
  }

  /** `pathOf` is called only while the answer matters. */
  note(pathOf: () => string, access: Revisit['access']): void {
    if (this.hasRead || this.files.size === 0) return;
    const file = pathOf();
    const key = `${access} ${file}`;
    if (!this.files.has(file) || this.reported.has(key)) return;
    // A file that is reported as missing must also be reported if it is written.
    if (access !== 'read' && this.reported.size >= MAX_REPORTS && !this.reported.has(`missing ${file}`))
      return;
    this.reported.add(key);
    this.hasRead = access === 'read';
    this.report({ file, access });
  }
}

/** The name of a thread's executable, which is the same in both versions of an upgrade. Empty if the thread has ended or hides it. */
function programOf(pid: number): string {
  try {
    return basename(readlinkSync(`/proc/${pid}/exe`));
  } catch {
    return '';
  }
}
