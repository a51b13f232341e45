import type { Run } from './run.ts';

const MAX_BUCKETS = 900;
/** The number of bins in the latency histogram of a bucket. */
const LEVELS = 48;

/** Divides the whole run into a few hundred time buckets, each with the outcomes and latencies of its operations. */
export interface Summary {
  /** The duration of a bucket, in ns. */
  readonly span: number;
  /** The number of completions per bucket, by outcome. */
  readonly counts: readonly [ok: Uint32Array, fail: Uint32Array, info: Uint32Array];
  /** The largest number of operations in a bucket. */
  readonly most: number;
  /** The median and 98th-percentile latency per bucket, on the scale of `levelOf`. NaN for an empty bucket. */
  readonly median: Float32Array;
  readonly slow: Float32Array;
}

export function summarize(run: Run): Summary {
  const { start, outcome } = run.op;
  const size = Math.min(MAX_BUCKETS, Math.max(40, Math.ceil(start.length / 8)));
  const span = run.header.end / size || 1;
  const counts = [new Uint32Array(size), new Uint32Array(size), new Uint32Array(size)] as const;
  const levels = new Uint32Array(size * LEVELS);
  for (let op = 0; op < start.length; op++) {
    const end = run.end(op);
    const bucket = Math.min(size - 1, Math.floor(end / span));
    const level = Math.min(LEVELS - 1, Math.floor(levelOf(end - start[op]!) * LEVELS));
    counts[outcome[op] as 0 | 1 | 2][bucket]!++;
    levels[bucket * LEVELS + level]!++;
  }
  const median = new Float32Array(size).fill(Number.NaN);
  const slow = new Float32Array(size).fill(Number.NaN);
  let most = 1;
  for (let bucket = 0; bucket < size; bucket++) {
    const total = counts[0][bucket]! + counts[1][bucket]! + counts[2][bucket]!;
    most = Math.max(most, total);
    if (total === 0) continue;
    const histogram = levels.subarray(bucket * LEVELS, (bucket + 1) * LEVELS);
    median[bucket] = quantile(histogram, total * 0.5);
    slow[bucket] = quantile(histogram, total * 0.98);
  }
  return { span, counts, most, median, slow };
}

/** Maps a latency to a logarithmic scale from 0 (100 µs or less) to 1 (10 s or more). */
export function levelOf(nanos: number): number {
  return Math.min(1, Math.max(0, (Math.log10(Math.max(1, nanos)) - 5) / 5));
}

function quantile(levels: Uint32Array, rank: number): number {
  let cumulative = 0;
  const level = levels.findIndex((count) => (cumulative += count) >= rank);
  return level < 0 ? 1 : (level + 0.5) / LEVELS;
}
