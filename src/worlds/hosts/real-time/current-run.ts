import { AsyncLocalStorage } from 'node:async_hooks';
import type { TestTools } from '../../../core/function-test/tools/test-tools.ts';
import type { Place } from './host-provider.ts';

/**
 * A real-time test run, as seen by the in-process parts of `momus/test`: its tools, and the patched sockets that
 * resolve host names.
 */
export interface CurrentRun {
  readonly tools: TestTools;
  /** Returns the address for connections to a host, or undefined if the name is not a host of the test. */
  placeOf(name: string): Place | undefined;
  /** Returns the host on whose behalf the current code runs, if it is inside `host(name).run`. */
  here(): string | undefined;
}

/** The storage is kept on `globalThis` under this key, because a test file may import a different copy of Momus from the running copy. */
const RUN_KEY = Symbol.for('momus/run');
const globals = globalThis as { [RUN_KEY]?: AsyncLocalStorage<CurrentRun> };

/** The run to which the current code belongs. Several tests may run concurrently. */
export const currentRun: AsyncLocalStorage<CurrentRun> = (globals[RUN_KEY] ??= new AsyncLocalStorage());
