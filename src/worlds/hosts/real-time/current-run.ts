import { AsyncLocalStorage } from 'node:async_hooks';
import type { TestTools } from '../../../core/function-test/tools/test-tools.ts';
import type { Place } from './host-provider.ts';

/**
 * The run of a test on real hosts, as the parts of `momus/test` see it that work in the same process: its tools, and the sockets that lead names of hosts
 * to their addresses.
 */
export interface CurrentRun {
  readonly tools: TestTools;
  /** The address to which a connection to this host goes; undefined: the name is no host of the test. */
  placeOf(name: string): Place | undefined;
  /** The host for which the running code acts, if it runs within `host(name).run`. */
  here(): string | undefined;
}

/** A key on `globalThis`, since a test file may import another copy of Momus than the one that runs it. */
const RUN = Symbol.for('momus/run');
const shared = globalThis as { [RUN]?: AsyncLocalStorage<CurrentRun> };

/** The run to which the running code belongs: several tests may go on at once. */
export const currentRun: AsyncLocalStorage<CurrentRun> = (shared[RUN] ??= new AsyncLocalStorage());
