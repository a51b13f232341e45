import type { Rng } from './random.ts';

/**
 * The duration of a packet's trip or an fsync, in ns: `base` plus an exponentially distributed delay with mean `tail`.
 * Real links behave this way: they have a minimum latency and an occasional long delay.
 */
export interface Latency {
  readonly base: number;
  readonly tail: number;
}

export function drawLatency(latency: Latency, rng: Rng): number {
  if (latency.tail === 0) return latency.base;
  return Math.round(latency.base + latency.tail * exponential(rng));
}

/**
 * Draws from the unit exponential distribution by von Neumann's comparison method (1951; Knuth, TAOCP 2, 3.4.1, whose
 * algorithm S descends from it). It only compares and adds, so every machine and engine gives the same bits, which
 * `Math.log` does not guarantee.
 */
export function exponential(rng: Rng): number {
  for (let whole = 0; ; whole++) {
    const first = rng.float();
    let previous = first;
    let runs = 1;
    for (;;) {
      const next = rng.float();
      if (next >= previous) break;
      previous = next;
      runs++;
    }
    if (runs % 2 === 1) return whole + first;
  }
}
