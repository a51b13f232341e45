import type { RandomStream } from './random.ts';

/**
 * Draws an integer in [from, to], for 0 < from, on a logarithmic scale: each doubling of `from` is equally likely. It avoids
 * `Math.exp`, whose last bits may differ between engines.
 */
export function logScale(random: RandomStream, from: number, to: number): number {
  if (to <= from) return to;
  let doublings = 0;
  for (let top = from; top < to; top *= 2) doublings++;
  const low = from * 2 ** random.int(doublings);
  const high = Math.min(2 * low, to);
  return Math.round(low + random.float() * (high - low));
}
