import { UsageError } from '../../errors/usage-error.ts';
import type { Nanos } from '../../world/nanos.ts';
import type { Seed } from '../../world/random.ts';

/** The seeds of a test, in order. */
export interface SeedPlan {
  readonly ranges: readonly SeedRange[];
  /** Time limit for endless ranges. Without it, they run until Ctrl-C. */
  readonly until?: Nanos;
}

/** Maximum number of ranges in a plan, since the overlap check is quadratic. */
const MAX_RANGES = 10_000;

/** An inclusive range of integers, or a single string seed. */
export type SeedRange = { readonly from: number; readonly to: number } | { readonly text: string };

/** Returns a plan of all integers starting at `from`. */
export function endless(from: number, until?: Nanos): SeedPlan {
  return { ranges: [{ from, to: Number.POSITIVE_INFINITY }], ...(until === undefined ? {} : { until }) };
}

/** Returns a plan of the integers `from` to `to`, inclusive. */
export function seedRange(from: number, to: number): SeedPlan {
  return { ranges: [{ from, to }] };
}

/** Returns the number of seeds, which may be infinite. */
export function seedCount({ ranges }: SeedPlan): number {
  return ranges.reduce((sum, range) => sum + lengthOf(range), 0);
}

/** Returns the seed at a zero-based position, or undefined past the end. */
export function seedAt({ ranges }: SeedPlan, position: number): Seed | undefined {
  let remaining = position;
  for (const range of ranges) {
    const length = lengthOf(range);
    if (remaining < length) return 'text' in range ? range.text : range.from + remaining;
    remaining -= length;
  }
  return undefined;
}

/** Returns the position of a seed, or undefined if it is not in the plan. */
export function positionOf({ ranges }: SeedPlan, seed: Seed): number | undefined {
  let before = 0;
  for (const range of ranges) {
    if ('text' in range) {
      if (range.text === seed) return before;
    } else if (typeof seed === 'number' && seed >= range.from && seed <= range.to) {
      return before + seed - range.from;
    }
    before += lengthOf(range);
  }
  return undefined;
}

/**
 * Parses `7`, `1..100`, `nightly`, or a list of these. Throws a `UsageError` for an invalid range, and for duplicate seeds,
 * whose runs would count only once.
 */
export function readSeeds(input: unknown): SeedPlan {
  const list: readonly unknown[] = Array.isArray(input) ? input : [input];
  if (list.length > MAX_RANGES)
    refuse(`expected at most ${MAX_RANGES} entries; join them into ranges like 1..100`);
  const ranges = list.map(readSeedRange);
  if (ranges.length === 0) refuse('expected at least one seed');
  rejectRepeated(ranges);
  return { ranges };
}

/** Formats a plan as a user would write it: `1..50, 77, nightly`. */
export function formatSeeds({ ranges, until }: SeedPlan): string {
  const texts = ranges.map((range) => {
    if ('text' in range) return range.text;
    if (range.to === Number.POSITIVE_INFINITY) return `from ${range.from} on`;
    return range.from === range.to ? String(range.from) : `${range.from}..${range.to}`;
  });
  return until === undefined ? texts.join(', ') : `${texts.join(', ')} until the time limit`;
}

function readSeedRange(input: unknown): SeedRange {
  if (typeof input === 'number') return singleNumber(input);
  if (typeof input !== 'string' || input.trim() === '')
    refuse('expected numbers, ranges like 1..100, or strings');
  const match = /^(\d+)\.\.(\d+)$/.exec(input.trim());
  if (match === null) return { text: input };
  const [from, to] = [Number(match[1]), Number(match[2])];
  if (from > to) refuse(`the range ${input} is empty; write ${to}..${from}`);
  if (!Number.isSafeInteger(to)) refuse(`the range ${input} is too long`);
  return { from, to };
}

function rejectRepeated(ranges: readonly SeedRange[]): void {
  for (const [i, a] of ranges.entries())
    for (const b of ranges.slice(i + 1)) {
      const overlap =
        'text' in a || 'text' in b
          ? 'text' in a && 'text' in b && a.text === b.text
          : a.from <= b.to && b.from <= a.to;
      if (overlap) refuse(`${formatSeeds({ ranges: [a] })} and ${formatSeeds({ ranges: [b] })} overlap`);
    }
}

function lengthOf(range: SeedRange): number {
  return 'text' in range ? 1 : range.to - range.from + 1;
}

function singleNumber(seed: number): SeedRange {
  // Ranges hold only safe integers, so any other number becomes a string seed.
  return Number.isSafeInteger(seed) ? { from: seed, to: seed } : { text: String(seed) };
}

function refuse(message: string): never {
  throw new UsageError(message);
}
