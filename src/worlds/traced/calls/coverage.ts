import { mix } from '../../../core/coverage/feature-hash.ts';
import type { SimCoverage } from '../../sim/coverage/sim-coverage.ts';
import { type Outcome, type Thread, WAITS } from '../kernel/kernel.ts';
import { CALL } from '../trace/calls.ts';

/** Calls with which programs commit data. The search treats each as a good moment for a fault, when it blocks and when it completes. */
const COMMIT_CALLS: ReadonlySet<number> = new Set([
  CALL.fsync,
  CALL.fdatasync,
  CALL.rename,
  CALL.renameat,
  CALL.renameat2,
]);

/** Records a system call and its outcome (an error, success or blocking) for coverage-guided search. */
export function coverCall(coverage: SimCoverage, { call, process }: Thread, outcome: Outcome): void {
  const result = outcome === WAITS ? 1 : typeof outcome === 'number' ? Math.min(outcome, 0) : 0;
  const { id, now } = process.machine;
  coverage.noteCall(now, id, mix(call, result), COMMIT_CALLS.has(call));
}
