import type { NodeId } from '../faults/fault.ts';
import { DiskError, StoppedError } from '../world/node-program.ts';
import type { Observation } from '../world/world.ts';
import { thrownBy } from './thrown.ts';

/**
 * The event in the history of a program that ended by itself: `process/stop`, with the reason as its value, where it stopped on
 * purpose; else `process/crash`, with the message of its exception as its error and `at` and `stack` as its value. `expected` is there too
 * where an injected disk error explains the crash: fail-stop nodes die of one, so that it is no mistake.
 */
export function endOfProcess(node: NodeId | undefined, error: unknown): Observation {
  if (error instanceof StoppedError) return { f: 'process/stop', node, value: error.message };
  const { error: what, at = null, stack } = thrownBy(error);
  const expected = injectedDiskError(error);
  const value = { at, stack, ...(expected === undefined ? {} : { expected }) };
  return { f: 'process/crash', node, value, error: what };
}

/** Message of the disk error that caused this error, if one did; a missing file is the program's own bug. */
function injectedDiskError(error: unknown): string | undefined {
  if (error instanceof DiskError) return error.code === 'ENOENT' ? undefined : error.message;
  return error instanceof Error && error.cause !== undefined ? injectedDiskError(error.cause) : undefined;
}
