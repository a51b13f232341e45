import { AwaitedLines } from '../../../core/function-test/run/awaited-lines.ts';
import type { Place, TestFailure } from '../../../core/function-test/run/failure.ts';
import { MINUTE, type Nanos, SECOND } from '../../../core/world/nanos.ts';
import type { Handle } from '../../node/bindings/owner.ts';
import type { Process } from '../../node/process/process.ts';
import type { Untyped } from '../../node/realm/internals.ts';
import type { Simulation } from '../../sim/simulation.ts';

/** How long a timed-out test keeps running, so that Momus can find the line at which it waits. */
const WATCH_DURATION: Nanos = 10 * SECOND;

/** Interval for checking whether a test still has anything to wait for. */
const CHECK_INTERVAL: Nanos = MINUTE;

const NOTHING_LEFT = 'the test waits for ever: no timer, request or connection is left that could end that';

/** Ends a test that would never finish, and finds the line at which it waits. */
export class StuckTest {
  /** Whether the test was ended by force. A second run may then find the line at which it waited. */
  isEnded = false;
  /** The failure of a test that finishes after its time limit; null until the limit has passed. */
  timeoutFailure: TestFailure | null = null;
  private readonly sim: Simulation;
  private readonly end: (failure: TestFailure) => void;
  /** Returns the line at which the test waits, if known. */
  private findPlace: (() => Place | undefined) | undefined;

  constructor(sim: Simulation, end: (failure: TestFailure) => void) {
    this.sim = sim;
    this.end = end;
  }

  /** Starts recording where the test awaits. This is slow, so it is used only for tests that do not finish. */
  watch(process: Process): void {
    const lines = new AwaitedLines();
    const previousHooks = process.promiseHooks ?? [];
    const [init, ...otherHooks] = [0, 1, 2, 3].map((i) => previousHooks[i]);
    process.setPromiseHooks([
      (promise: unknown, parent: unknown) => {
        (init as Untyped)?.(promise, parent);
        if (process.alive) lines.add(new process.realm.global.Error());
      },
      ...otherHooks,
    ]);
    this.findPlace = () => process.enter(() => lines.last());
  }

  /** Ends a test that has timed out, after watching it for a while to find the line at which it waits. */
  endAfterWatching(process: Process, error: string): void {
    this.timeoutFailure = { error, code: 'test-timeout', at: null, stack: [] };
    if (this.findPlace === undefined) this.watch(process);
    this.sim.at(this.sim.now + WATCH_DURATION, () =>
      this.endNow(`${error}: it waits for something that never comes`, 'test-timeout'),
    );
  }

  /**
   * Ends the test if it has nothing to wait for at two consecutive checks. A single check is not enough, because a fault may be
   * about to wake the test. `keepAlive` is the handle that only keeps the process alive, and is ignored.
   */
  endWhenIdle(process: Process, keepAlive: Handle, wasIdle = false): void {
    this.sim.at(this.sim.now + CHECK_INTERVAL, () => {
      const isIdle = hasNothingLeft(process, keepAlive);
      if (isIdle && wasIdle) this.endNow(NOTHING_LEFT, 'test-stuck');
      else this.endWhenIdle(process, keepAlive, isIdle);
    });
  }

  private endNow(error: string, code: TestFailure['code']): void {
    this.isEnded = true;
    const { at = null, stack = [] } = this.findPlace?.() ?? {};
    this.end({ error, code, at, stack });
  }
}

function hasNothingLeft({ alive, handles, loop, isPending }: Process, except: Handle): boolean {
  return (
    alive &&
    !isPending &&
    !loop.isWaiting &&
    [...handles].every((handle) => handle === except || !handle.keepsAlive)
  );
}
