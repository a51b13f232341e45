import { UsageError } from '../../../core/errors/usage-error.ts';
import { type ResolvedSpec, resolveSpec } from '../../../core/spec/resolve.ts';
import type { FunctionTest } from '../../../core/spec/resolve-function-test.ts';
import { ALL_SETTINGS } from '../../../core/spec/settings/settings.ts';
import { parametersIn } from '../../../core/spec/settings/typed-text.ts';
import type { TestSpec } from '../../../core/spec/test-spec.ts';
import { didYouMean } from '../../../core/text/did-you-mean.ts';
import { inQuotes } from '../../../core/text/in-quotes.ts';
import { type DeclaredTest, type FunctionTests, testsToRun } from '../../../core/world/function-tests.ts';
import { type Seed, seedsFrom } from '../../../core/world/random.ts';
import { AUTO } from '../../../core/world/world.ts';
import { readCount } from '../../flags/read-count.ts';
import { type TestFlags, typedBehind } from '../../flags/test-flags.ts';
import type { Terminal } from '../../terminal/terminal.ts';

/** A function test, and the seeds with which it is to run. */
export interface ChosenTest {
  /** The spec, with the first of the seeds. */
  readonly resolved: ResolvedSpec;
  readonly seeds: readonly Seed[];
}

/** The tests of a file that the flags select. Each uses its declared seeds unless the flags give others. */
export function chosenTests(
  { spec, file }: FunctionTest,
  flags: Omit<TestFlags, 'store'>,
): [ChosenTest, ...ChosenTest[]] {
  const { tests } = file;
  const { test, workload, seed, runs, param = [] } = flags;
  const settings = ALL_SETTINGS.filter(
    ([, { flag, inFunctions }]) => inFunctions === true && typedBehind(flag, flags) !== undefined,
  ).map(([name]) => [name, spec[name as keyof TestSpec]]);
  const named =
    workload === undefined ? testsToRun(tests) : tests.filter(({ name }) => name === spec.workload);
  const [first, ...more] = test === undefined ? named : byName(tests, named, test);
  if (first === undefined) throw new UsageError(`${spec.system}: all of its tests are skipped`);
  const chosen = (one: DeclaredTest): ChosenTest => {
    const all = seedsOf(one, seed === undefined ? undefined : spec.seed, runs);
    // A crash-point search replaces the test's many seeds, which only vary the moment of the crash.
    const isSearched = flags.crashPoints !== undefined && one.crashPoints === undefined && runs === undefined;
    const seeds = isSearched ? all.slice(0, 1) : all;
    const asked = {
      ...Object.fromEntries(settings),
      // Each test may declare its own world.
      ...(flags.world === AUTO && { world: undefined }),
      system: spec.system,
      workload: one.name,
      systemParameters: parametersIn(param),
      seed: seeds[0]!,
    };
    const functionTests = { [spec.system]: file };
    const registry = { systems: {}, workloads: {}, nemeses: {}, functionTests };
    return { resolved: resolveSpec(asked, registry), seeds };
  };
  return [chosen(first), ...more.map(chosen)];
}

/** Warns of the tests that did not run, since a skipped test is easily forgotten. */
export function warnOfSkipped(
  chosen: readonly ChosenTest[],
  { tests }: FunctionTests,
  { err, paintErr }: Terminal,
): void {
  const run = new Set(chosen.map(({ resolved }) => resolved.spec.workload));
  const skipped = tests.filter(({ name }) => !run.has(name)).map(({ name }) => inQuotes(name));
  if (skipped.length > 0) err(paintErr.yellow(`\nskipped: ${skipped.join(', ')}`));
}

/** The test with exactly this name, even if it is skipped, or else the tests in `running` whose names contain it. */
function byName(
  tests: readonly DeclaredTest[],
  running: readonly DeclaredTest[],
  text: string,
): readonly DeclaredTest[] {
  const exactly = tests.filter(({ name }) => name === text);
  const found = exactly.length > 0 ? exactly : running.filter(({ name }) => name.includes(text));
  const names = running.map(({ name }) => name);
  if (found.length === 0)
    throw new UsageError(
      `--test: no test has ${inQuotes(text)} in its name${didYouMean(text, names)}; there are ${names.map(inQuotes).join(', ')}`,
    );
  return found;
}

function seedsOf(test: DeclaredTest, first: Seed | undefined, runs: string | undefined): readonly Seed[] {
  if (first === undefined && runs === undefined) return test.seeds;
  return seedsFrom(first ?? 1, readCount(runs ?? '1', '--runs'));
}
