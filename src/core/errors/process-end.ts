import type { NodeId } from '../faults/fault.ts';
import { DiskError, StoppedError } from '../world/node-program.ts';
import type { Observation } from '../world/world.ts';
import { thrownBy } from './thrown.ts';

/**
 * Returns the history event for a program that ended by itself.
 *
 * - `process/stop` if it stopped on purpose. The value is the reason.
 * - `process/crash` otherwise. The error is the exception's message, and the value holds `at` and `stack`. It also holds
 *   `expected` if an injected disk error explains the crash, which is correct behaviour for a fail-stop node.
 */
export function endOfProcess(node: NodeId | undefined, error: unknown): Observation {
  if (error instanceof StoppedError) return { f: 'process/stop', node, value: error.message };
  const { error: message, at = null, stack } = thrownBy(error);
  const expected = injectedDiskError(error);
  const value = { at, stack, ...(expected === undefined ? {} : { expected }) };
  return { f: 'process/crash', node, value, error: message };
}

/**
 * Returns the message of the injected disk error that caused this error, if any. ENOENT does not count: a
 * missing file is the program's own bug.
 */
function injectedDiskError(error: unknown): string | undefined {
  if (error instanceof DiskError) return error.code === 'ENOENT' ? undefined : error.message;
  return error instanceof Error && error.cause !== undefined ? injectedDiskError(error.cause) : undefined;
}
