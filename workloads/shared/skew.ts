import type { Parameter } from '../../src/core/world/parameters.ts';
import type { RandomStream } from '../../src/core/world/random.ts';

/** The parameter `skew` of workloads with several keys. */
export const SKEW = {
  type: 'integer',
  default: 0 as number,
  min: 0,
  max: 10,
  omitsDefault: true,
  about: 'how strongly the first keys are preferred; 0: all keys are equally likely',
} as const satisfies Parameter;

/** Draws an index below `count`, as the minimum of `skew + 1` uniform draws. */
export function drawSkewed(random: RandomStream, count: number, skew: number): number {
  let index = random.int(count);
  for (let i = 0; i < skew; i++) index = Math.min(index, random.int(count));
  return index;
}
