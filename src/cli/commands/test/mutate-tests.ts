import { printable } from '../../../../histories/text/printable.ts';
import { UsageError } from '../../../core/errors/usage-error.ts';
import { formatSabotage } from '../../../core/faults/sabotage/sabotage.ts';
import { BlindSpots, evidenceOf } from '../../../core/spec/blind-spots.ts';
import { quoted } from '../../../core/spec/quoted.ts';
import { testArguments } from '../../../core/spec/short-form.ts';
import { hasNonFlagSettings } from '../../../core/spec/test-spec.ts';
import { counted } from '../../../core/text/counts.ts';
import { EXIT } from '../../../findings/exit-codes.ts';
import { sanitizeName, wrap } from '../../../report/layout.ts';
import { requireSabotageSupport } from '../../../run/mutants/sabotage-of.ts';
import {
  type MutantResult,
  mutantsOf,
  type Runner,
  runBaseline,
  runMutant,
  withSabotage,
} from '../../../search/mutate/mutate.ts';
import type { TestFlags } from '../../flags/test-flags.ts';
import { poolFor } from '../../flags/threads.ts';
import { describeSabotage, mutantLines, mutantTotals } from '../../reports/mutants.ts';
import { interruptible } from '../../terminal/interrupt.ts';
import { jsonOutput } from '../../terminal/json-output.ts';
import type { Terminal } from '../../terminal/terminal.ts';
import type { ChosenTest } from './chosen-tests.ts';

/** The result of mutation testing for one test. */
interface Mutated {
  readonly results: readonly MutantResult[];
  /** Blind spots of the unchanged test. */
  readonly blindSpots: readonly string[];
}

interface Session extends Runner {
  readonly flags: TestFlags;
  readonly terminal: Terminal;
  isStopped: boolean;
}

/**
 * `momus test --mutate`: runs the mutants of each passing test. Tests that fail without mutation go to `runAsUsual`,
 * whose exit code is returned. Otherwise the code is 0. In strict mode it is 2 if a mutant survived, no mutant was
 * noticed, or there is a blind spot.
 */
export async function mutateTests(
  tests: readonly ChosenTest[],
  flags: TestFlags,
  terminal: Terminal,
  runAsUsual: (failing: readonly ChosenTest[]) => Promise<number>,
): Promise<number> {
  const specs = tests.map(({ resolved }) => resolved.spec);
  for (const spec of specs) requireSabotageSupport('--mutate', spec.world);
  rejectConflictingFlags(
    flags,
    specs.some(({ sabotage }) => sabotage !== undefined),
  );
  const pool = poolFor(specs, flags.threads);
  const session: Session = { pool, store: flags.store, flags, terminal, isStopped: false };
  const failing: ChosenTest[] = [];
  let code: number = EXIT.valid;
  const stop = () => {
    session.isStopped = true;
    return pool.stop();
  };
  await interruptible(stop, terminal, async () => {
    for (const test of tests) {
      const mutated = await mutateTest(test, session);
      if (session.isStopped) return;
      if (mutated === undefined) failing.push(test);
      else if (test.resolved.spec.strict && !isConvincing(mutated)) code = EXIT.unknown;
    }
  }).finally(() => pool.close());
  if (session.isStopped) return EXIT.interrupted;
  if (failing.length === 0) return code;
  terminal.err(
    terminal.paintErr.yellow(
      `--mutate: ${counted(failing.length, 'test')} did not pass without sabotage, so no mutants were run for ${failing.length === 1 ? 'it' : 'them'}\n`,
    ),
  );
  // If the tests pass this time, they are not deterministic, so the result is unknown.
  return (await runAsUsual(failing)) || EXIT.unknown;
}

function rejectConflictingFlags(
  { explore, verifyDeterminism, dryRun }: TestFlags,
  isSabotaged: boolean,
): void {
  const modes = {
    '--explore': explore,
    '--verify-determinism': verifyDeterminism,
    '--dry-run': dryRun,
    '--sabotage': isSabotaged,
  };
  for (const [flag, isSet] of Object.entries(modes))
    if (isSet) throw new UsageError(`--mutate cannot be combined with ${flag}`);
}

function isConvincing({ results, blindSpots }: Mutated): boolean {
  const statuses = results.map(({ status }) => status);
  return statuses.includes('noticed') && !statuses.includes('survived') && blindSpots.length === 0;
}

/** Runs and prints the mutants of a test. Returns undefined if the test fails without mutation, or if the user stopped it. */
async function mutateTest(test: ChosenTest, session: Session): Promise<Mutated | undefined> {
  const { resolved, seeds } = test;
  const { spec } = resolved;
  const { flags, terminal } = session;
  const { out, paint, width } = terminal;
  const baseline = await runBaseline(session, spec, seeds);
  const mutants = mutantsOf(baseline);
  if (mutants === undefined || session.isStopped) return undefined;
  const spots = new BlindSpots<null>();
  for (const result of baseline)
    if (result.state === 'judged') spots.add(evidenceOf(result.outcome.verdicts), null);
  const blindSpots = spots.all.map(({ text }) => text);
  if (!flags.json) {
    out(`${paint.bold(sanitizeName(spec.system))} · ${sanitizeName(spec.workload)}`);
    out(`  passes unchanged with ${seeds.length === 1 ? `seed ${seeds[0]}` : counted(seeds.length, 'seed')}`);
    for (const spot of blindSpots) out(wrap(paint.yellow(`! ${printable(spot)}`), width, '  '));
    out('');
  }
  const running = mutants.map((mutant) => runMutant(session, spec, mutant));
  const results: MutantResult[] = [];
  for (const pending of running) {
    const result = await pending;
    if (session.isStopped) return undefined;
    results.push(result);
    if (!flags.json) out(mutantLines(result, commandFor(test, result, session), terminal));
  }
  if (!flags.json) out(`${results.length === 0 ? '' : '\n'}${mutantTotals(results, terminal)}\n`);
  else {
    const records = results.map((result) => ({
      ...result,
      sabotage: formatSabotage(result.sabotage),
      description: describeSabotage(result.sabotage),
      command: commandFor(test, result, session),
    }));
    out(jsonOutput({ system: spec.system, test: spec.workload, seeds, blindSpots, mutants: records }));
  }
  return { results, blindSpots };
}

/** Returns the command that replays a mutant's run, or undefined if the mutant was not run. */
function commandFor(
  { resolved }: ChosenTest,
  { sabotage, seed }: MutantResult,
  { flags, terminal }: Session,
): string | undefined {
  if (seed === undefined) return undefined;
  const spec = { ...withSabotage(resolved.spec, sabotage), seed };
  const file = flags.spec !== undefined && hasNonFlagSettings(spec) ? ['--spec', quoted(flags.spec)] : [];
  return [terminal.momus, ...testArguments({ ...resolved, spec }), ...file].join(' ');
}
