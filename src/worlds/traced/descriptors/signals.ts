import { ERRNO } from '../kernel/errno.ts';
import { Description, POLLIN } from './description.ts';

/** A signalfd(2), through which a process reads signals instead of handling them. */
export class SignalDescription extends Description {
  /** The mask of signals to read. */
  mask: bigint;
  private readonly pending: () => bigint;
  private readonly onClose: (description: SignalDescription) => void;

  constructor(mask: bigint, pending: () => bigint, onClose: (description: SignalDescription) => void) {
    super();
    this.mask = mask;
    this.pending = pending;
    this.onClose = onClose;
  }

  get ready(): number {
    return (this.pending() & this.mask) === 0n ? 0 : POLLIN;
  }

  /** Notifies watchers that a signal may have arrived. */
  notify(): void {
    this.changed();
  }

  /** A stub: `readSignals` handles reads, because it needs the calling thread. */
  read(): number {
    return ERRNO.EAGAIN;
  }

  write(): number {
    return ERRNO.EINVAL;
  }

  protected close(): void {
    this.onClose(this);
  }
}
