import type { Bursts } from '../../src/core/generator/bursts.ts';
import type { Generator } from '../../src/core/generator/generator.ts';
import { logScale } from '../../src/core/world/log-scale.ts';
import { MILLISECOND, type Nanos } from '../../src/core/world/nanos.ts';
import type { RandomStream } from '../../src/core/world/random.ts';

/** The share of faults and repairs that wait for a burst. The others mostly hit an idle system. */
const DELAYED_SHARE = 3 / 4;

/** The range of a delayed fault's offset from the start of the burst. */
const MIN_OFFSET: Nanos = MILLISECOND / 4;
const MAX_OFFSET: Nanos = 32 * MILLISECOND;

/** Delays most faults and repairs of a nemesis until the next burst of operations, where they also overlap with other nemeses' faults. */
export function duringBursts({ period }: Bursts, random: RandomStream, faults: Generator): Generator {
  let [due, delayed] = [0, 0];
  return {
    next(context) {
      if (context.time >= due && context.time < delayed) return { pending: { until: delayed } };
      const step = faults.next(context);
      if (step === 'done' || 'op' in step || step.pending.until === undefined) return step;
      if (step.pending.until !== due) {
        due = step.pending.until;
        const offset = logScale(random, MIN_OFFSET, MAX_OFFSET) % period;
        delayed = random.chance(DELAYED_SHARE) ? Math.ceil(due / period) * period + offset : due;
      }
      return { pending: { until: delayed } };
    },
    observe: faults.observe?.bind(faults),
  };
}
