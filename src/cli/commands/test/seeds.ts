import { randomInt } from 'node:crypto';
import type { Seed } from '../../../core/world/random.ts';

/** A random seed for a run without `--seed`, short enough to read out. */
export function freshSeed(): Seed {
  return randomInt(1, 100_000_000);
}
