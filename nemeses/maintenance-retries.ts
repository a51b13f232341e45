import { MAINTENANCE_DONE, MAINTENANCE_FAILED } from '../histories/maintenance-events.ts';
import type { Op } from '../histories/op.ts';
import type { NodeId } from '../src/core/faults/fault.ts';
import { logScale } from '../src/core/world/log-scale.ts';
import { MILLISECOND, type Nanos } from '../src/core/world/nanos.ts';
import type { RandomStream } from '../src/core/world/random.ts';
import type { Processes } from './shared/processes.ts';
import type { Move, Script } from './shared/script.ts';

/** The range for the share of files whose syncs fail, per mille. An operation stops at its first error, so a higher share would stop it too early. */
const FAILING_FILES = [40, 160] as const;

/** How often to check whether an operation has ended. A longer fault would mostly hit the log, which stops the server. */
const POLL: Nanos = 5 * MILLISECOND;

/** The probability that an operation whose retry has just succeeded is chosen again. Other operations may sync nothing. */
const SAME_AGAIN = 2 / 3;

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
  private failed: string | undefined;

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
  *episode(node: NodeId, drawn: string, timeout: Nanos): Script {
    const { random, failed } = this;
    const operation = failed !== undefined && random.chance(SAME_AGAIN) ? failed : drawn;
    this.failed = undefined;
    yield { kind: 'disk/eio', node, probability: 1, share: logScale(random, ...FAILING_FILES) / 1000 };
    const first = yield* this.run(node, operation, timeout);
    yield { kind: 'disk/heal', node };
    if (first !== MAINTENANCE_FAILED) return;
    if ((yield* this.run(node, operation, timeout)) === MAINTENANCE_DONE && this.processes.isUp(node)) {
      this.failed = operation;
      yield { kind: 'disk/lose-unsynced', node, fate: 'lost' };
      yield { kind: 'process/start', node };
    }
    // The server is recovering, from the power loss or from the error.
    yield { wait: Math.floor(timeout / 2) };
  }

  /** Returns the event with which the operation ended, if it did. */
  private *run(node: NodeId, operation: string, timeout: Nanos): Generator<Move, string | undefined, Nanos> {
    const current: NonNullable<Retries['last']> = { node, operation };
    this.last = current;
    yield { kind: 'maintenance/run', node, operation };
    for (let waited = 0; current.end === undefined && waited < timeout; waited += POLL)
      yield { wait: Math.min(POLL, timeout - waited) };
    return current.end;
  }
}
