import { UsageError } from '../../../core/errors/usage-error.ts';
import type { ResolvedSpec } from '../../../core/spec/resolve.ts';
import { seedsFrom } from '../../../core/world/random.ts';
import { EXIT } from '../../../findings/exit-codes.ts';
import type { RunResult } from '../../../run/pool/run-task.ts';
import { expectSearch } from '../../../run/snapshots/use.ts';
import { isDryRun } from '../../../worlds/remote/remote-run.ts';
import { readCount } from '../../flags/read-count.ts';
import type { TestFlags } from '../../flags/test-flags.ts';
import type { Terminal } from '../../terminal/terminal.ts';
import { type ChosenTest, chosenTests, warnOfSkipped } from './chosen-tests.ts';
import { detailReporter } from './detail-reporter.ts';
import { listReporter } from './list-reporter.ts';
import { mutateTests } from './mutate-tests.ts';
import { explainOtherRunner } from './other-runners.ts';
import { type RunFlags, runTests } from './run-tests.ts';
import { readTest } from './test-input.ts';

/** Limit on `--runs`, because all results stay in memory until the last run has ended. Campaigns have no such limit. */
const MAX_RUNS = 1_000_000;

/** The default of `--runs` for an exploration with a budget. */
const MAX_EXPLORED = 100_000;

/** `momus test`: runs a test once or under many seeds, and reports. Returns the exit code. */
export async function test(
  system: string | undefined,
  flags: TestFlags,
  terminal: Terminal,
): Promise<number> {
  if (flags.coverage && flags.mutate) throw new UsageError('--coverage: cannot be combined with --mutate');
  if (flags.explore && flags.budget !== undefined) flags = { runs: String(MAX_EXPLORED), ...flags };
  // Pass these through the environment, which the runs' threads and processes inherit.
  if (flags.production) process.env.MOMUS_PRODUCTION = 'yes';
  if (flags.dryRun) process.env.MOMUS_DRY_RUN = 'yes';
  if (flags.crashPoints !== undefined || flags.explore || flags.interleave !== undefined) expectSearch();
  if (await explainOtherRunner(system, terminal)) return EXIT.usage;
  const resolved = await readTest(system, flags);
  const isDry = flags.dryRun || (isDryRun() && resolved.spec.world === 'running');
  if (isDry && resolved.kind === 'system' && !flags.mutate) {
    const { rehearse } = await import('../../../run/worlds/rehearse.ts');
    await rehearse(resolved);
    return EXIT.valid;
  }
  if (flags.test !== undefined && resolved.kind === 'system')
    throw new UsageError(`--test: ${resolved.spec.system} is not a file of function tests`);
  // A spec file selects exactly one test, even from a file of function tests.
  if (resolved.kind === 'system' || flags.spec !== undefined) {
    validateDryRun([resolved], flags);
    const runNormally = () => runInDetail(resolved, flags, terminal);
    if (!flags.mutate) return runNormally();
    return mutateTests([withSeeds(resolved, flags)], flags, terminal, runNormally);
  }
  const tests = chosenTests(resolved, flags);
  validateDryRun(
    tests.map((chosen) => chosen.resolved),
    flags,
  );
  const runNormally = (selected: readonly ChosenTest[]) => runFunctionTests(selected, flags, terminal);
  const code = await (flags.mutate ? mutateTests(tests, flags, terminal, runNormally) : runNormally(tests));
  if (!flags.json && flags.test === undefined && flags.workload === undefined)
    warnOfSkipped(tests, resolved.file, terminal);
  return code;
}

/** Rejects `--dry-run` outside the running world, where the tests would ignore it and inject their faults. */
function validateDryRun(tests: readonly ResolvedSpec[], { dryRun }: TestFlags): void {
  if (dryRun && tests.some(({ spec }) => spec.world !== 'running'))
    throw new UsageError(
      '--dry-run: applies only to --world running, which tests servers that are already running',
    );
}

/** Runs function tests. A single run is reported in detail; otherwise each test gets one line. Returns the exit code. */
function runFunctionTests(
  tests: readonly ChosenTest[],
  flags: TestFlags,
  terminal: Terminal,
): Promise<number> {
  const [{ resolved, seeds }] = tests as [ChosenTest];
  if (tests.length === 1 && seeds.length === 1)
    return runInDetail(resolved, { ...flags, runs: '1' }, terminal);
  return runTests(tests, listReporter(tests, flags, terminal), flags, terminal);
}

/** Runs one spec as often as `--runs` says, and reports it in detail. Returns the exit code. */
export async function runInDetail(
  resolved: ResolvedSpec,
  flags: RunFlags & Pick<TestFlags, 'runs'>,
  terminal: Terminal,
  onResults?: (results: readonly RunResult[]) => void,
): Promise<number> {
  const test = withSeeds(resolved, flags);
  return runTests([test], detailReporter(test, flags, terminal), flags, terminal, onResults);
}

function withSeeds(resolved: ResolvedSpec, { runs = '1' }: Pick<TestFlags, 'runs'>): ChosenTest {
  return { resolved, seeds: seedsFrom(resolved.spec.seed, readCount(runs, '--runs', MAX_RUNS)) };
}
