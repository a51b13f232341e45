import { SECOND } from '../../core/world/nanos.ts';
import type { RunSummary } from '../../findings/run-summary.ts';
import type { CostLimit } from '../../run/perform/cost-limit.ts';
import { median } from '../median.ts';

/** The limits, as multiples of the median run and of the real time that a run should not exceed. */
const FACTOR = { total: 6, perSecond: 4, maxTime: 2 };

/** No run is stopped sooner, in ms. */
const MIN_TOTAL = 30_000;

/** The number of recent runs that the medians need, that they use, and that the next campaign inherits. */
const PEERS = { least: 2, most: 100, inherited: 9 };

/** The costs of a general campaign's recent runs, by which it recognizes a run that would use up its time. */
export class RunCosts {
  private readonly recent: CostLimit[];

  constructor(earlier: readonly CostLimit[] = []) {
    this.recent = [...earlier];
  }

  get learned(): CostLimit[] {
    return this.recent.slice(-PEERS.inherited);
  }

  add({ took, nanos, native, fingerprint }: RunSummary): void {
    // A run that was stopped has no fingerprint.
    if (!took || nanos === 0 || fingerprint === undefined || native !== undefined) return;
    this.recent.push({ total: took, perSecond: (took * SECOND) / nanos });
    if (this.recent.length > PEERS.most) this.recent.shift();
  }

  /** The limit for a run with this `Chunk.maxTime`. Undefined until enough runs have finished. */
  limitFor(maxTime: number): CostLimit | undefined {
    if (this.recent.length < PEERS.least) return undefined;
    const limitOf = (part: keyof CostLimit) => FACTOR[part] * median(this.recent.map((cost) => cost[part]));
    return {
      total: Math.max(MIN_TOTAL, FACTOR.maxTime * maxTime, limitOf('total')),
      perSecond: limitOf('perSecond'),
    };
  }
}
