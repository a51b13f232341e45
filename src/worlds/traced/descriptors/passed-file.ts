import { closeSync } from 'node:fs';
import { outside } from '../../../core/determinism/thread-state.ts';
import { ERRNO } from '../kernel/errno.ts';
import { Description } from './description.ts';

/** A file on its way from one process to another. Momus has it open meanwhile: its name may be gone. */
export class PassedFile extends Description {
  readonly ready = 0;
  /** Where the real kernel leads to it. */
  readonly path: string;
  /** With which flags it was open, and where its reader was. */
  readonly flags: number;
  readonly position: number;
  private readonly fd: number;

  constructor(fd: number, flags: number, position: number) {
    super();
    this.fd = fd;
    this.path = `/proc/${process.pid}/fd/${fd}`;
    this.flags = flags;
    this.position = position;
  }

  read(): number {
    return ERRNO.EBADF;
  }

  write(): number {
    return ERRNO.EBADF;
  }

  protected close(): void {
    outside(() => closeSync(this.fd));
  }
}
