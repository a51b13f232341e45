// How many random cases a test tries. A test file that uses this module has the tag `randomized`.

/** The factor for every count of random cases: 1 on each commit and 3 in the nightly tier. `MOMUS_FUZZ=20` sets another. */
export const EFFORT = Number(process.env.MOMUS_FUZZ ?? 1);

/** The options of a fast-check property that tries `count` cases on each commit. */
export function fuzz(count: number, seed: number): { readonly numRuns: number; readonly seed: number } {
  return { numRuns: count * EFFORT, seed };
}

/** The seeds 1, 2, ... of a search that tries `count` of them on each commit. */
export function seeds(count: number): number[] {
  return Array.from({ length: count * EFFORT }, (_, i) => i + 1);
}
