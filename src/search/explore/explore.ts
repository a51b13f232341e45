import { InvariantError } from '../../core/faults/invariant.ts';
import { endlessSeeds } from '../../core/world/random.ts';
import type { RunOne } from '../../run/pool/run-pool.ts';
import type { RunResult } from '../../run/pool/run-task.ts';
import { SiteTables } from './site-tables.ts';
import type { ExploredTest } from './tactics.ts';
import { Trials } from './trials.ts';

/**
 * Runs a coverage-guided search of a test in virtual time. The spec's seed determines the runs and their order. Returns
 * fewer than `runs` results if a run is stopped.
 */
export async function explore(test: ExploredTest, runs: number, run: RunOne): Promise<RunResult[]> {
  // The table is not stored, so that the seed alone determines the search.
  const sites = new SiteTables();
  const trials = new Trials(
    { ...test, inform: (spec) => sites.inform(spec) },
    endlessSeeds(test.spec.seed),
    runs,
  );
  const results: RunResult[] = [];
  while (results.length < runs) {
    const begin = results.length;
    const specs = Array.from({ length: Math.min(trials.end, runs) - begin }, (_, i) =>
      trials.test(begin + i),
    );
    const performed = await Promise.all(specs.map((spec) => run(spec))).catch((error) => {
      throw error instanceof InvariantError
        ? error.with(`The exploration began with seed ${test.spec.seed}.`)
        : error;
    });
    const ended = performed.filter((result) => result.state !== 'stopped');
    if (ended.length < performed.length) return [...results, ...ended];
    for (const [i, result] of ended.entries()) {
      results.push(result);
      if (result.state === 'judged' && result.sites !== undefined) sites.add(test.spec, result.sites);
      trials.note(begin + i, result.state === 'judged' ? result.seen : undefined);
    }
  }
  return results;
}
