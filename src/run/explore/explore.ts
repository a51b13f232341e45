import { InvariantError } from '../../core/faults/invariant.ts';
import type { TestSpec } from '../../core/spec/test-spec.ts';
import { endlessSeeds, type Seed } from '../../core/world/random.ts';
import { Store } from '../../store/store.ts';
import type { RunPool } from '../pool/run-pool.ts';
import type { RunResult, SeedRuns } from '../pool/run-task.ts';
import type { ExploredTest } from './tactics.ts';
import { Trials } from './trials.ts';

export interface ExploreOptions extends Pick<SeedRuns, 'store' | 'keep' | 'untilInvalid'> {
  readonly pool: RunPool;
  readonly runs: number;
}

/**
 * Performs runs of a test in virtual time, steered and led by their coverage. The seed of the spec decides which runs these are, and their order. Gives fewer results
 * when stopped, or when the runs end at the first violation.
 */
export async function explore(test: ExploredTest, options: ExploreOptions): Promise<RunResult[]> {
  const { runs, untilInvalid } = options;
  const trials = new Trials(test, endlessSeeds(test.spec.seed), runs);
  const results: RunResult[] = [];
  while (results.length < runs) {
    const begin = results.length;
    const drawn = Array.from({ length: Math.min(trials.end, runs) - begin }, (_, i) =>
      trials.test(begin + i),
    );
    const performed = await Promise.all(drawn.map((one) => perform(one, test.spec.seed, options)));
    const ended = performed.filter((result) => result !== undefined && result.state !== 'stopped');
    // The pool was stopped.
    if (ended.length < performed.length) return [...results, ...ended];
    for (const [i, result] of ended.entries()) {
      results.push(result);
      trials.note(begin + i, result.state === 'judged' ? result.seen : undefined);
      if (untilInvalid && result.state === 'judged' && result.outcome.valid === false) return results;
    }
  }
  return results;
}

async function perform(
  spec: TestSpec,
  first: Seed,
  { pool, store, keep }: ExploreOptions,
): Promise<RunResult | undefined> {
  const runs = { spec, seeds: [spec.seed], store, keep, untilInvalid: false };
  const [result] = await pool.runInOneThread(runs).catch((error) => {
    throw error instanceof InvariantError ? error.with(`The exploration began with seed ${first}.`) : error;
  });
  // A crashed run is kept too, because its seed alone doesn't repeat it.
  if (result?.state !== 'crashed' || spec.steering === undefined || keep !== 'failures') return result;
  return { ...result, run: new Store(store).keepSpec(spec) };
}
