import { columnAfter, nameText } from '../../../report/layout.ts';
import { explore } from '../../../run/explore/explore.ts';
import { acrossRuns } from '../../../run/judging/across-runs.ts';
import type { RunResult } from '../../../run/pool/run-task.ts';
import { Store } from '../../../store/store.ts';
import { EXIT } from '../../exit-codes.ts';
import type { TestFlags } from '../../flags/test-flags.ts';
import { poolFor } from '../../flags/threads.ts';
import { failuresOf, writeFailurePages } from '../../reports/failure-pages.ts';
import { blindSpotList, manyRuns, type RunDescriptions } from '../../reports/many-runs.ts';
import { descriptionsOf } from '../../reports/run-descriptions.ts';
import {
  endOfStopped,
  noteRates,
  printJson,
  refuseUsage,
  showServers,
  warnOfLostRecords,
  worst,
} from '../../reports/run-results.ts';
import { showPrinted } from '../../reports/show-printed.ts';
import { testLine } from '../../reports/test-line.ts';
import { interruptible } from '../../terminal/interrupt.ts';
import { type PrintAbove, withProgress } from '../../terminal/progress.ts';
import type { Terminal } from '../../terminal/terminal.ts';
import type { ChosenTest } from './chosen-tests.ts';

/** Lines that are shown of what a test printed. */
const MAX_PRINTED = 10;

/** A test with its results. */
type Done = ChosenTest & { readonly results: readonly RunResult[] };

/** Runs tests that are functions, each with its seeds: a line for each test, then those that failed. Returns the exit code. */
export async function performTests(
  tests: readonly ChosenTest[],
  flags: Pick<TestFlags, 'explore' | 'threads' | 'store' | 'json' | 'report'>,
  terminal: Terminal,
): Promise<number> {
  const store = new Store(flags.store);
  store.prepare();
  const specs = tests.map(({ resolved }) => resolved.spec);
  const pool = poolFor(specs, flags.threads);
  const { bold } = terminal.paint;
  if (!flags.json) terminal.out(`${bold(nameText(tests[0]!.resolved.spec.system))}\n`);
  const column = columnAfter(tests.map(({ resolved }) => resolved.spec.workload));
  const perform = async (above: PrintAbove): Promise<Done[]> => {
    const shared = { store: store.folder, keep: 'failures', untilInvalid: false } as const;
    // All run at once; each is printed as soon as it and those before it have ended.
    const running = tests.map(({ resolved, seeds }) =>
      flags.explore
        ? explore(resolved, { pool, runs: seeds.length, ...shared })
        : pool.run({ spec: resolved.spec, seeds, ...shared }),
    );
    const done: Done[] = [];
    for (const [i, test] of tests.entries()) {
      const results = acrossRuns(await running[i]!);
      done.push({ ...test, results });
      if (flags.json) continue;
      above(() => {
        terminal.out(testLine(test.resolved.spec.workload, results, test.seeds.length, column, terminal));
        // Only of the first seed: the output of all would hide the results. No seed repeats a steered run.
        const [first] = results;
        if (first?.state === 'judged' && !flags.explore)
          showPrinted(
            first,
            MAX_PRINTED,
            descriptionsOf(test.resolved, store, terminal).replay(first),
            terminal,
          );
      });
    }
    return done;
  };
  const total = tests.reduce((sum, { seeds }) => sum + seeds.length, 0);
  const { result: done, interrupted } = await interruptible(
    () => pool.stop(),
    terminal,
    () => withProgress({ total, unit: 'runs', done: () => pool.runsDone }, terminal, perform),
  );
  await pool.close();
  const results = done.flatMap((test) => test.results);
  refuseUsage(results);
  warnOfLostRecords(results, terminal);
  // Explored runs are drawn to fail.
  for (const test of done) if (test.seeds.length > 1 && !flags.explore) noteRates(test.results, store);
  if (!flags.json) showServers(results, terminal);
  const descriptions = (test: Done) =>
    descriptionsOf(test.resolved, store, terminal, flags.explore ? test.seeds.length : undefined);
  if (!flags.json) for (const test of done) explain(test, descriptions(test), terminal);
  if (flags.report && !interrupted) await writeFailurePages(failuresOf(results), store, flags, terminal);
  if (interrupted && flags.json) terminal.err(endOfStopped(results, total));
  // Records name their pages.
  if (flags.json) for (const test of done) printJson(test.results, descriptions(test), terminal);
  return interrupted ? EXIT.interrupted : worst(results);
}

/** Prints why a test failed and how to repeat it, or why its pass proves little. */
function explain(
  { resolved, seeds, results }: Done,
  descriptions: RunDescriptions,
  terminal: Terminal,
): void {
  const blindSpots = blindSpotList(results, terminal);
  // That a test was stopped stands in its line.
  const ended = results.filter(({ state }) => state !== 'stopped');
  const isValid = ended.every((result) => result.state === 'judged' && result.outcome.valid === true);
  if (isValid && blindSpots === '') return;
  terminal.out(`\n${terminal.paint.bold(nameText(resolved.spec.workload))}`);
  terminal.out(isValid ? blindSpots : manyRuns(results, seeds.length, descriptions, terminal));
}
