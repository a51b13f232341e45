import type { ResolvedSpec } from '../../core/spec/resolve.ts';
import { SECOND } from '../../core/world/nanos.ts';

/** Approximate number of actor operations that a thread performs before V8 has optimized its code. */
const WARM_UP_OPERATIONS = 100_000;

/** Runs of one test. */
interface Batch {
  readonly resolved: ResolvedSpec;
  readonly seeds: readonly unknown[];
}

/**
 * The number of threads for a short batch of runs of actors; undefined for other batches. V8 optimizes the code of each
 * thread separately, which keeps a second core busy until the thread is warm. So a short batch uses half of the cores.
 */
export function threadsForShortBatch(batches: readonly Batch[], cores: number): number | undefined {
  if (batches.length !== 1) return undefined;
  const { resolved, seeds } = batches[0]!;
  if (resolved.kind !== 'system' || resolved.servers || resolved.spec.world !== 'sim') return undefined;
  const threads = Math.ceil(cores / 2);
  const operations = (seeds.length * resolved.spec.rate * resolved.spec.timeLimit) / SECOND;
  return operations <= threads * WARM_UP_OPERATIONS ? threads : undefined;
}
