import { UsageError } from '../../src/core/errors/usage-error.ts';
import { logScale } from '../../src/core/world/log-scale.ts';
import { formatDuration, MILLISECOND, type Nanos, SECOND } from '../../src/core/world/nanos.ts';
import type { Parameters, ParameterValues } from '../../src/core/world/parameters.ts';
import type { RandomStream } from '../../src/core/world/random.ts';

/** Parameters of every nemesis: healthy time between faults, duration of a fault, and how much that varies. */
export const PACE = {
  interval: { type: 'duration', default: 2 * SECOND, about: 'healthy time before each fault, on average' },
  duration: { type: 'duration', default: 2 * SECOND, about: 'how long a fault lasts, on average' },
  spread: {
    type: 'integer',
    default: 1 as number,
    min: 1,
    max: 1_000,
    about: 'how much the duration varies; 1: from 0.5 to 1.5 times; 20: log-uniformly from 1/20 to 20 times',
  },
} as const satisfies Parameters;

/** A uniformly random time between 0.5 and 1.5 times `mean`, so that schedules do not run in lockstep. */
export function around(random: RandomStream, mean: Nanos): Nanos {
  return Math.floor(mean / 2 + random.float() * mean);
}

/** Picks a random duration for one fault. Also used for fault strengths that are times. */
export function lasting(
  random: RandomStream,
  { duration, spread }: { readonly duration: Nanos; readonly spread: number },
): Nanos {
  if (spread === 1 || duration === 0) return around(random, duration);
  return logScale(random, Math.ceil(duration / spread), duration * spread);
}

/** Rejects a pace at which faults would follow one another without any time passing. */
export function requirePace(
  pace: Pick<ParameterValues<typeof PACE>, 'interval' | 'duration'>,
  nemesis: string,
): void {
  if (pace.interval + pace.duration < MILLISECOND) {
    const settings = `interval=${formatDuration(pace.interval)}, duration=${formatDuration(pace.duration)}`;
    throw new UsageError(`nemesis ${nemesis}: ${settings} is too short; together they must be at least 1ms`);
  }
}
