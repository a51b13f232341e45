import { delayOf } from '../../../core/world/delay.ts';
import type { Nanos } from '../../../core/world/nanos.ts';

/** Maximum delay of a Node timer. */
const MAX_DELAY_MS = 2 ** 31 - 1;

/** Named timers on the machine's monotonic clock. They never fire early. */
export class Timers {
  private readonly onTimer: (name: string) => void;
  private readonly armed = new Map<string, NodeJS.Timeout>();

  constructor(onTimer: (name: string) => void) {
    this.onTimer = onTimer;
  }

  set(name: string, delay: Nanos): void {
    const wait = delayOf(delay, `setTimer("${name}")`);
    this.cancel(name);
    this.arm(name, process.hrtime.bigint() + BigInt(Math.round(wait)));
  }

  cancel(name: string): void {
    clearTimeout(this.armed.get(name));
    this.armed.delete(name);
  }

  /**
   * Re-arms until the deadline, because Node's timers can fire up to 1 ms early and cannot wait longer than about 25
   * days.
   */
  private arm(name: string, deadline: bigint): void {
    const remaining = Number(deadline - process.hrtime.bigint());
    const timer = setTimeout(
      () => {
        if (process.hrtime.bigint() < deadline) {
          this.arm(name, deadline);
          return;
        }
        this.armed.delete(name);
        this.onTimer(name);
      },
      Math.min(MAX_DELAY_MS, Math.ceil(remaining / 1e6)),
    );
    this.armed.set(name, timer);
  }
}
