import { MAINTENANCE_DONE, MAINTENANCE_FAILED } from '../histories/maintenance-events.ts';
import type { Op } from '../histories/op.ts';
import type { NodeId } from '../src/core/faults/fault.ts';
import { logScale } from '../src/core/world/log-scale.ts';
import { MILLISECOND, type Nanos } from '../src/core/world/nanos.ts';
import type { RandomStream } from '../src/core/world/random.ts';
import type { Processes } from './shared/processes.ts';
import type { Move, Script } from './shared/script.ts';

/** The range for the share of files whose syncs fail, per mille. It is low, because an operation stops at its first error. */
const FAILING_FILES = [40, 160] as const;

/** How often to check whether an operation has ended. The disk must heal promptly, or the errors hit the log and stop the server. */
const POLL_INTERVAL: Nanos = 5 * MILLISECOND;

/** The probability of choosing the operation from the previous successful retry again. Other operations may not sync at all. */
const REPEAT_PROBABILITY = 2 / 3;

/**
 * Runs maintenance operations while syncs fail, and retries those that failed on a healthy disk, as an operator would. A failed sync drops
 * its data, so a power loss then shows whether the retry wrote that data again (Rebello et al., Can Applications Recover from fsync
 * Failures?, 2020).
 */
export class Retries {
  private readonly random: RandomStream;
  private readonly processes: Pick<Processes, 'isUp'>;
  /** The latest operation, and the event with which it ended. */
  private last: { readonly node: NodeId; readonly operation: string; end?: string } | undefined;
  /** The operation that failed at first and succeeded on retry in the latest episode. */
  private retriedOperation: string | undefined;

  constructor(random: RandomStream, processes: Pick<Processes, 'isUp'>) {
    this.random = random;
    this.processes = processes;
  }

  observe({ f, node, value }: Op): void {
    const { last } = this;
    if ((f !== MAINTENANCE_DONE && f !== MAINTENANCE_FAILED) || last === undefined || node !== last.node)
      return;
    if ((value as { readonly operation: string }).operation === last.operation) last.end = f;
  }

  /** `timeout` is the longest time to wait for an operation. */
  *episode(node: NodeId, randomOperation: string, timeout: Nanos): Script {
    const { random, retriedOperation } = this;
    const operation =
      retriedOperation !== undefined && random.chance(REPEAT_PROBABILITY)
        ? retriedOperation
        : randomOperation;
    this.retriedOperation = undefined;
    yield { kind: 'disk/eio', node, probability: 1, share: logScale(random, ...FAILING_FILES) / 1000 };
    const firstResult = yield* this.run(node, operation, timeout);
    yield { kind: 'disk/heal', node };
    if (firstResult !== MAINTENANCE_FAILED) return;
    if ((yield* this.run(node, operation, timeout)) === MAINTENANCE_DONE && this.processes.isUp(node)) {
      this.retriedOperation = operation;
      yield { kind: 'disk/lose-unsynced', node, fate: 'lost' };
      yield { kind: 'process/start', node };
    }
    // Give the server time to recover from the power loss or the error.
    yield { wait: Math.floor(timeout / 2) };
  }

  /** Returns the event with which the operation ended, if it did. */
  private *run(node: NodeId, operation: string, timeout: Nanos): Generator<Move, string | undefined, Nanos> {
    const current: NonNullable<Retries['last']> = { node, operation };
    this.last = current;
    yield { kind: 'maintenance/run', node, operation };
    for (let waited = 0; current.end === undefined && waited < timeout; waited += POLL_INTERVAL)
      yield { wait: Math.min(POLL_INTERVAL, timeout - waited) };
    return current.end;
  }
}
