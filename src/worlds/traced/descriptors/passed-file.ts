import { closeSync } from 'node:fs';
import { outside } from '../../../core/determinism/thread-state.ts';
import { ERRNO } from '../kernel/errno.ts';
import { Description } from './description.ts';

/** A real file in flight between two processes. Momus keeps it open meanwhile, because it may be unlinked. */
export class PassedFile extends Description {
  readonly ready = 0;
  /** The link to Momus's descriptor in /proc. */
  readonly path: string;
  /** The sender's open flags and file position. */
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
