import { UsageError } from '../../../core/errors/usage-error.ts';
import type { ResolvedSpec } from '../../../core/spec/resolve.ts';
import { canBeExplored } from '../../../core/spec/test-spec.ts';
import { type Seed, seedsFrom } from '../../../core/world/random.ts';
import { isSimulated } from '../../../core/world/world.ts';
import { wholeRun } from '../../../report/judged-run.ts';
import { testHeader } from '../../../report/test-header.ts';
import { explore } from '../../../run/explore/explore.ts';
import { acrossRuns } from '../../../run/judging/across-runs.ts';
import type { RunResult } from '../../../run/pool/run-task.ts';
import { Store } from '../../../store/store.ts';
import { VERSION } from '../../../version.ts';
import { EXIT } from '../../exit-codes.ts';
import { readCount } from '../../flags/read-count.ts';
import type { TestFlags } from '../../flags/test-flags.ts';
import { poolFor } from '../../flags/threads.ts';
import { failuresOf, writeFailurePages } from '../../reports/failure-pages.ts';
import { manyRuns, type RunDescriptions } from '../../reports/many-runs.ts';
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
import { interruptible } from '../../terminal/interrupt.ts';
import { withProgress } from '../../terminal/progress.ts';
import type { Terminal } from '../../terminal/terminal.ts';
import { type ChosenTest, chosenTests, warnOfSkipped } from './chosen-tests.ts';
import { mutateTests } from './mutate-tests.ts';
import { performTests } from './perform-tests.ts';
import { readTest } from './test-input.ts';
import { verifyDeterminism } from './verify-determinism.ts';

/** Results stay in memory until the last run has ended; campaigns have no such limit. */
const MAX_RUNS = 1_000_000;

/** Lines that are shown of what the programs of a single run printed. */
const MAX_PRINTED = 1_000;

/** `momus test`: runs a test once or under many seeds, and reports. Returns the exit code. */
export async function test(
  system: string | undefined,
  flags: TestFlags,
  terminal: Terminal,
): Promise<number> {
  // Runs take place in other threads and processes, which get the environment.
  if (flags.production) process.env.MOMUS_PRODUCTION = 'yes';
  if (flags.dryRun) process.env.MOMUS_DRY_RUN = 'yes';
  const resolved = await readTest(system, flags);
  if (flags.dryRun && resolved.kind === 'system' && !flags.mutate) {
    const { rehearse } = await import('../../../run/worlds/rehearse.ts');
    await rehearse(resolved);
    return EXIT.valid;
  }
  if (flags.test !== undefined && resolved.kind === 'system')
    throw new UsageError(`--test: ${resolved.spec.system} is not a file of function tests`);
  // A spec file names its test.
  if (resolved.kind === 'system' || flags.spec !== undefined) {
    refuseDryRun([resolved], flags);
    const asUsual = () => runTests(resolved, flags, terminal);
    if (!flags.mutate) return asUsual();
    const seeds = seedsFrom(resolved.spec.seed, readCount(flags.runs ?? '1', '--runs', MAX_RUNS));
    return mutateTests([{ resolved, seeds }], flags, terminal, asUsual);
  }
  const tests = chosenTests(resolved, flags);
  refuseDryRun(
    tests.map((one) => one.resolved),
    flags,
  );
  const asUsual = (some: readonly ChosenTest[]) => runFunctionTests(some, flags, terminal);
  const code = await (flags.mutate ? mutateTests(tests, flags, terminal, asUsual) : asUsual(tests));
  if (!flags.json && flags.test === undefined && flags.workload === undefined)
    warnOfSkipped(tests, resolved.file, terminal);
  return code;
}

/** Refuses `--dry-run` where the tests would run for all that, and inject their faults. */
function refuseDryRun(tests: readonly ResolvedSpec[], { dryRun }: TestFlags): void {
  if (dryRun && tests.some(({ spec }) => spec.world !== 'running'))
    throw new UsageError('--dry-run: only in the running world');
}

/** Runs function tests: one run in full, of more a line for each test. Returns the exit code. */
async function runFunctionTests(
  tests: readonly ChosenTest[],
  flags: TestFlags,
  terminal: Terminal,
): Promise<number> {
  const [{ resolved, seeds }] = tests as [ChosenTest];
  if (flags.explore) for (const one of tests) refuseExploring(one.resolved, one.seeds.length);
  if (flags.verifyDeterminism || (tests.length === 1 && seeds.length === 1))
    return runTests(resolved, { ...flags, runs: '1' }, terminal);
  return performTests(tests, flags, terminal);
}

/** Performs what a spec asks for as often as the flags say, and reports. Returns the exit code. */
export async function runTests(
  resolved: ResolvedSpec,
  flags: Pick<TestFlags, 'runs' | 'explore' | 'threads' | 'store' | 'json' | 'verifyDeterminism' | 'report'>,
  terminal: Terminal,
  /** Called with the results before they are printed. */
  onResults: (results: readonly RunResult[]) => void = () => {},
): Promise<number> {
  const runs = readCount(flags.runs ?? '1', '--runs', MAX_RUNS);
  const pool = poolFor([resolved.spec], flags.threads);
  if (flags.verifyDeterminism && !isSimulated(resolved.spec.world))
    throw new UsageError(
      '--verify-determinism: the linux world is not deterministic; the sim and virtual worlds are',
    );
  if (flags.explore) refuseExploring(resolved, runs);
  warnOfLateVerdict(resolved, terminal);
  if (flags.verifyDeterminism) return verifyDeterminism(resolved, terminal);

  const store = new Store(flags.store);
  store.prepare();
  const seeds = seedsFrom(resolved.spec.seed, runs);
  if (!flags.json)
    terminal.out(
      `${testHeader(resolved, flags.explore ? `explored from seed ${seeds[0]} on` : seedsText(seeds), terminal)}\n`,
    );
  const keep = runs === 1 ? 'all' : 'failures';
  const { spec } = resolved;
  const shared = { store: store.folder, keep, untilInvalid: false } as const;
  const perform = async () =>
    acrossRuns(
      await (flags.explore
        ? explore(resolved, { pool, runs, ...shared })
        : pool.run({ spec, seeds, ...shared })),
    );
  const { result, interrupted } = await interruptible(
    () => pool.stop(),
    terminal,
    () =>
      runs === 1
        ? perform()
        : withProgress({ total: runs, unit: 'runs', done: () => pool.runsDone }, terminal, perform),
  );
  await pool.close();
  refuseUsage(result);
  warnOfLostRecords(result, terminal);
  // Explored runs are drawn to fail.
  if (runs > 1 && !flags.explore) noteRates(result, store);
  onResults(result);
  const descriptions = descriptionsOf(resolved, store, terminal, flags.explore ? runs : undefined);
  // A run that had to be thrown out leaves nothing behind.
  const stopped = { state: 'stopped', seed: spec.seed, run: undefined } as const;
  if (interrupted && flags.json) terminal.err(endOfStopped(result, runs));
  if (runs === 1 && !flags.json) printOne(resolved, result[0] ?? stopped, descriptions, store, terminal);
  else if (!flags.json) {
    terminal.out(manyRuns(result, runs, descriptions, terminal));
    showServers(result, terminal);
  }
  if (flags.report && !interrupted) await writeFailurePages(failuresOf(result), store, flags, terminal);
  // Records name their pages.
  if (flags.json) printJson(result, descriptions, terminal);
  return interrupted ? EXIT.interrupted : worst(result);
}

function printOne(
  resolved: ResolvedSpec,
  result: RunResult,
  { record, replay }: RunDescriptions,
  store: Store,
  terminal: Terminal,
): void {
  const { paint } = terminal;
  if (result.state === 'judged') {
    const all = result.run === undefined ? replay(result) : `${replay(result)} --log`;
    if (showPrinted(result, MAX_PRINTED, all, terminal)) terminal.err('');
    if (resolved.spec.bugs.length > 0 && result.outcome.valid === true)
      terminal.out(`${paint.yellow('the bug did not show with this seed; --runs 50 tries more')}\n`);
    terminal.out(wholeRun(record(result), terminal));
    return;
  }
  if (result.state === 'stopped') {
    terminal.out('stopped before the end, so there is no verdict');
  } else {
    const { blame, error } = result;
    terminal.err(`${paint.red(blame === 'servers' ? '✗ no verdict' : '✗ crashed')}\n${error}`);
    if (blame === 'momus')
      terminal.err(
        `\nMomus ${VERSION} or the system under test failed; please report it with the lines above`,
      );
  }
  if (result.run !== undefined) terminal.out(`  ${paint.dim('kept in')}  ${store.folderOf(result.run)}`);
  terminal.out(`  ${paint.dim('replay')}  ${replay(result)}`);
}

function refuseExploring({ spec }: ResolvedSpec, runs: number): void {
  if (!isSimulated(spec.world)) throw new UsageError('--explore: only runs in virtual time can be steered');
  if (runs === 1) throw new UsageError('--explore: say how many runs it may take, as in --runs 500');
  if (!canBeExplored(spec))
    throw new UsageError(
      '--explore: this spec describes a single run; leave out its script, branch or steering',
    );
}

/** Warns where no checker can detect a violation before the end: what is missing now may come with the final reads. */
function warnOfLateVerdict(resolved: ResolvedSpec, terminal: Terminal): void {
  if (!resolved.spec.failFast || resolved.kind === 'function') return;
  const { workload, workloadOptions } = resolved;
  const checkers = workload.checkers(workloadOptions);
  if (checkers.some((checker) => checker.online !== undefined)) return;
  const names = checkers.map(({ name }) => name).join(' and ');
  terminal.err(
    terminal.paintErr.yellow(
      `--fail-fast has no effect: in workload ${workload.name}, ${names} can only check a whole run`,
    ),
  );
}

function seedsText(seeds: readonly Seed[]): string {
  return seeds.length === 1 ? `seed ${seeds[0]}` : `seeds ${seeds[0]} to ${seeds.at(-1)}`;
}
