import type { Op } from '../../../../histories/op.ts';
import { type Nanos, SECOND } from '../../world/nanos.ts';
import { STOP_FAULTS } from '../../world/test-commands.ts';
import { SETUP_COMPLETE } from '../program-messages/antithesis-lines.ts';

/** Tracks the events by which programs control the test templates: the end of the setup, and requests for a period without faults. */
export class Signals {
  isSetUp = false;
  /** No fault may be injected before this time. */
  quietUntil: Nanos = 0;
  /** Called after each signal, possibly in the middle of a system call. */
  onSignal: () => void = () => {};
  /** Whether a program has evaluated an assertion. */
  hasAsserted = false;
  private readonly setUpListeners: (() => void)[] = [];

  /** Calls `listener` once the setup is complete, possibly at once or in the middle of a system call. */
  whenSetUp(listener: () => void): void {
    if (this.isSetUp) listener();
    else this.setUpListeners.push(listener);
  }

  note({ f, value, time }: Op): void {
    if (f === 'promise') this.hasAsserted ||= Object.hasOwn(value as object, 'held');
    if (f !== 'event') return;
    const { event, details } = (value ?? {}) as { event?: unknown; details?: { seconds?: unknown } | null };
    if (event === SETUP_COMPLETE) this.isSetUp = true;
    else if (event === STOP_FAULTS)
      this.quietUntil = Math.max(
        this.quietUntil,
        time + Math.round((Number(details?.seconds) || 0) * SECOND),
      );
    else return;
    if (this.isSetUp) for (const listener of this.setUpListeners.splice(0)) listener();
    this.onSignal();
  }
}
