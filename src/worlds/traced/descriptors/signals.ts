import { ERRNO } from '../kernel/errno.ts';
import { Description, POLLIN } from './description.ts';

/** A descriptor by which a process reads signals instead of catching them (signalfd(2)). */
export class SignalDescription extends Description {
  /** Signals that are read here, as a mask. */
  mask: bigint;
  private readonly pending: () => bigint;
  private readonly forget: (one: SignalDescription) => void;

  constructor(mask: bigint, pending: () => bigint, forget: (one: SignalDescription) => void) {
    super();
    this.mask = mask;
    this.pending = pending;
    this.forget = forget;
  }

  get ready(): number {
    return (this.pending() & this.mask) === 0n ? 0 : POLLIN;
  }

  /** A signal may have come. */
  heed(): void {
    this.changed();
  }

  /** Signals are read by a handler of their own (`readSignals`). */
  read(): number {
    return ERRNO.EAGAIN;
  }

  write(): number {
    return ERRNO.EINVAL;
  }

  protected close(): void {
    this.forget(this);
  }
}
