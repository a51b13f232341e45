import { randomInt } from 'node:crypto';
import type { Seed } from '../../../core/world/random.ts';

/** Picks a random seed for a run without `--seed`. It is short, so that it is easy to type. */
export function freshSeed(): Seed {
  return randomInt(1, 100_000_000);
}
