import type { ResolvedSpec } from '../../src/core/spec/resolve.ts';
import type { TestSpec } from '../../src/core/spec/test-spec.ts';
import { endlessSeeds } from '../../src/core/world/random.ts';
import type { RunPool } from '../../src/run/pool/run-pool.ts';
import type { JudgedRun } from '../../src/run/pool/run-task.ts';
import { Trials } from '../../src/search/explore/trials.ts';
import { cpuTime } from '../measuring.ts';

/** How runs are chosen: one seed after another, or by the search. */
export type Method = 'blind' | 'explored';

/** Seeds between two starts. */
const APART = 100_000;

/** One attempt to find a bug, from a seed on. */
export class Start {
  /** CPU time of its runs and of choosing them, s. */
  seconds = 0;
  isFound = false;
  private runs = 0;
  private readonly spec: TestSpec;
  private readonly trials: Trials | undefined;

  constructor(test: ResolvedSpec, method: Method, number: number) {
    const seed = number * APART + 1;
    this.spec = { ...test.spec, seed };
    if (method === 'explored')
      this.trials = new Trials({ ...test, spec: this.spec }, endlessSeeds(seed), Number.POSITIVE_INFINITY);
  }

  /** Performs its next run. Rejects if that has no verdict. */
  async step(pool: RunPool): Promise<JudgedRun> {
    const before = cpuTime();
    const run = this.runs++;
    const spec = this.trials?.test(run) ?? { ...this.spec, seed: Number(this.spec.seed) + run };
    const result = await pool.runOne(spec);
    if (result.state !== 'judged')
      throw new Error(`seed ${spec.seed}: ${result.state === 'crashed' ? result.error : 'stopped'}`);
    this.trials?.note(run, result.seen);
    this.isFound ||= result.outcome.valid === false;
    this.seconds += cpuTime() - before;
    return result;
  }
}

/** The median CPU time until a bug is found; a lower bound where fewer than half of the starts found it. */
export interface Median {
  readonly seconds: number;
  readonly isBound: boolean;
  readonly found: number;
}

/**
 * Measures the median of some starts, each for `most` seconds at most. The one that has had least time goes on, and all end once the
 * median is known: that takes half the time of running each to its end.
 */
export async function medianOf(starts: readonly Start[], most: number, pool: RunPool): Promise<Median> {
  const middle = [Math.floor((starts.length - 1) / 2), Math.floor(starts.length / 2)] as const;
  for (;;) {
    const sorted = [...starts].sort((a, b) => a.seconds - b.seconds);
    const times = sorted.filter(({ isFound }) => isFound).map(({ seconds }) => seconds);
    const next = sorted.find(({ isFound }) => !isFound);
    const [lower = 0, upper] = middle.map((at) => times[at]);
    if (upper !== undefined && (next === undefined || next.seconds >= Math.min(upper, most)))
      return { seconds: (lower + upper) / 2, isBound: false, found: times.length };
    if (next === undefined || next.seconds >= most)
      return { seconds: most, isBound: true, found: times.length };
    await next.step(pool);
  }
}
