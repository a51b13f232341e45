import { trueDuration } from '../../../core/faults/clock.ts';
import type { Nanos } from '../../../core/world/nanos.ts';
import type { Alarm } from '../../sim/event-queue.ts';
import type { Owner, OwnerLoop } from '../bindings/owner.ts';
import type { Untyped } from '../realm/internals.ts';

/** Time until the next loop iteration, which runs immediates. */
const ITERATION_DELAY: Nanos = 1_000;

/** A process's event loop. It runs timers, immediates and ticks as libuv and Node's C++ do. */
export class EventLoop implements OwnerLoop {
  readonly immediateInfo = new Uint32Array(3);
  readonly tickInfo = new Uint8Array(2);
  readonly timerInfo = new Int32Array(1);
  private readonly owner: Owner;
  private processImmediate: Untyped;
  private processTimers: Untyped;
  private tick: Untyped;
  private onPromiseRejected: Untyped;
  private timer: Alarm | null = null;
  /** The timer's deadline, in ms since the process started. */
  private timerAt = 0;
  /** False until the library refs the timer, as in libuv. */
  private timersKeepAlive = false;
  private immediatesAreQueued = false;
  private readonly afterTickQueue: (() => void)[] = [];

  constructor(owner: Owner) {
    this.owner = owner;
  }

  setTimerCallbacks(processImmediate: Untyped, processTimers: Untyped): void {
    this.processImmediate = processImmediate;
    this.processTimers = processTimers;
  }

  setTickCallback(tick: Untyped): void {
    this.tick = tick;
  }

  setRejectionCallback(callback: Untyped): void {
    this.onPromiseRejected = callback;
  }

  onRejection(type: number, promise: unknown, reason: unknown): void {
    this.onPromiseRejected?.(type, promise, reason);
  }

  refTimers(keepsAlive: boolean): void {
    this.timersKeepAlive = keepsAlive;
  }

  /** Whether a timer or immediate keeps the process alive. */
  get keepsAlive(): boolean {
    return (this.timer !== null && this.timersKeepAlive) || this.immediateInfo[1]! > 0;
  }

  /** Whether any timer or immediate is pending. */
  get isWaiting(): boolean {
    return this.timer !== null || this.immediatesAreQueued;
  }

  schedule(ms: number): void {
    this.timerAt = this.owner.clock.loopTime() + Math.max(1, ms);
    this.arm();
  }

  /** Re-arms the timer after the rate of the machine's clock has changed. */
  retime(): void {
    if (this.timer !== null) this.arm();
  }

  private arm(): void {
    const { kernel } = this.owner;
    this.cancel();
    const delay = Math.max(0, this.timerAt - this.owner.clock.loopTime()) * 1e6;
    const timer = kernel.at(kernel.now + trueDuration(kernel.clock, delay), () =>
      this.owner.enter(() => {
        // The timer may have been replaced while the process was busy.
        if (this.timer !== timer) return;
        this.timer = null;
        this.runTimers();
      }),
    );
    this.timer = timer;
  }

  private runTimers(): void {
    const { owner } = this;
    const next = this.retryAfterErrors(() =>
      this.processTimers.call(owner.realm.process, owner.clock.loopTime()),
    );
    // `next` is the next deadline, negated if no timer keeps the process alive, or 0 if there are no timers.
    if (next !== 0 && owner.alive) {
      this.timersKeepAlive = next > 0;
      this.schedule(Math.abs(next) - owner.clock.loopTime());
    }
  }

  /**
   * Runs all pending ticks and microtasks, as Node does after each callback. `hostTasks` settles promises on V8's
   * behalf. It returns true if it settled a promise, which may have queued more microtasks.
   */
  settle(hostTasks: () => boolean): void {
    const { owner, tickInfo } = this;
    while (owner.alive) {
      try {
        if (tickInfo[0] === 0 && tickInfo[1] === 0) {
          owner.realm.drain();
          if (hostTasks()) owner.realm.drain();
        }
        if (tickInfo[0] === 0 && tickInfo[1] === 0) {
          const next = this.afterTickQueue.shift();
          if (next === undefined) break;
          next();
          continue;
        }
        this.tick.call(owner.realm.process);
      } catch (error) {
        owner.fail(error);
      }
    }
    if (owner.alive) this.queueImmediates();
  }

  afterTicks(act: () => void): void {
    this.afterTickQueue.push(act);
  }

  private queueImmediates(): void {
    if (this.immediateInfo[0] === 0 || this.immediatesAreQueued) return;
    const { owner } = this;
    this.immediatesAreQueued = true;
    owner.kernel.at(owner.kernel.now + ITERATION_DELAY, () => {
      this.immediatesAreQueued = false;
      owner.enter(() => {
        // Each iteration starts with the timers that are due, since the process may have been busy or paused.
        if (this.timer !== null && this.timerAt <= owner.clock.loopTime()) {
          this.cancel();
          this.runTimers();
          return;
        }
        do this.retryAfterErrors(() => this.processImmediate.call(owner.realm.process));
        while (owner.alive && this.immediateInfo[2] !== 0);
      });
    });
  }

  /** Retries a call after each uncaught error, as Node does, so that one failing timer does not stop the others. */
  private retryAfterErrors(call: () => number): number {
    while (this.owner.alive) {
      try {
        return call();
      } catch (error) {
        this.owner.fail(error);
      }
    }
    return 0;
  }

  cancel(): void {
    if (this.timer !== null) this.timer.wake = null;
    this.timer = null;
  }
}
