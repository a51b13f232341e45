import { promiseHooks } from 'node:v8';
import type { RandomStream } from '../world/random.ts';
import { NondeterminismError } from './nondeterminism-error.ts';

/** The part of a simulation that the guard uses. */
export interface Watched {
  /** Random numbers for `node:crypto`. */
  random(): RandomStream;
  /** Called when microtasks must run before the next event. */
  onDeferred?(): void;
  /** Called with an uncaught exception of the program, in a callback of `process.nextTick` for example. */
  onUncaught?(error: unknown): void;
}

/** Per-simulation state of the guard (`guardThread`) that blocks real clocks, randomness and I/O. */
export class Watch {
  /** The first forbidden call. It ends the run, even if the program caught the exception. */
  failure: { readonly error: unknown } | null = null;
  private readonly simulation: Watched;
  private stream: RandomStream | null = null;
  private removeHook: (() => void) | null = null;

  constructor(watched: Watched) {
    this.simulation = watched;
  }

  get random(): RandomStream {
    this.stream ??= this.simulation.random();
    return this.stream;
  }

  /** Schedules a callback as a microtask. */
  defer(callback: () => void): void {
    this.simulation.onDeferred?.();
    queueMicrotask(callback);
  }

  /** Records the first failure, and keeps later promise rejections from being reported as unhandled. */
  fail(error: unknown): void {
    if (this.failure !== null) return;
    this.failure = { error };
    const seen = new WeakSet<Promise<unknown>>();
    const settled = (promise: Promise<unknown>) => {
      if (seen.has(promise)) return;
      seen.add(promise);
      seen.add(promise.then(undefined, () => {}));
    };
    this.removeHook = promiseHooks.createHook({ settled }) as () => void;
  }

  /** Handles an uncaught exception or an unhandled rejection. */
  uncaught(error: unknown): void {
    if (error instanceof NondeterminismError) this.fail(error);
    else if (this.failure === null) this.simulation.onUncaught?.(error);
  }

  /** Throws the first failure. */
  check(): void {
    if (this.failure !== null) throw this.failure.error;
  }

  /** Removes the promise hook that `fail` installed. Call it when the simulation is over. */
  close(): void {
    this.removeHook?.();
  }
}
