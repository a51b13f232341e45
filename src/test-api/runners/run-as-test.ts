import { relative } from 'node:path';
import { Chalk } from 'chalk';
import { together } from '../../../checkers/compose.ts';
import { UsageError } from '../../core/errors/usage-error.ts';
import { InvariantError } from '../../core/faults/invariant.ts';
import { judgeFunctionTest } from '../../core/function-test/judging/judge.ts';
import type { ThrownInside } from '../../core/function-test/run/failure.ts';
import type { TestResult, TestTask } from '../../core/function-test/run/task.ts';
import { TestRun } from '../../core/function-test/run/test-run.ts';
import type { LoadedTest } from '../../core/function-test/test-file/declared-tests.ts';
import { runBlindSpots } from '../../core/spec/blind-spots.ts';
import type { Outcome, ProgramOutput } from '../../core/spec/outcome.ts';
import { quoted } from '../../core/spec/quoted.ts';
import { defaultTracing, functionTestSpec } from '../../core/spec/resolve-function-test.ts';
import { isStrictByEnvironment } from '../../core/spec/strict-environment.ts';
import type { TestSpec } from '../../core/spec/test-spec.ts';
import { type DeclaredTest, type TestWorld, worldOfTest } from '../../core/world/function-tests.ts';
import { blindSpotText } from '../../report/blind-spots.ts';
import { escapeForOutput } from '../../report/escape.ts';
import { pointers } from '../../report/judged-run.ts';
import { formatJudgement, lastOutput } from '../../report/judgement.ts';
import { printedText } from '../../report/printed.ts';
import { summarizeVerdicts } from '../../report/record/judged.ts';
import { type RunRecord, recordOf } from '../../report/record/record.ts';
import { SeedsOfTest } from '../../report/seeds-of-test.ts';
import { serversText } from '../../report/servers.ts';
import { declaredCrashLimit } from '../../run/crash-points/search.ts';
import { performRedacted } from '../../run/secrets/redacted-run.ts';
import { confirmedOutcome } from '../../run/snapshots/confirm.ts';
import { runWithSnapshots } from '../../run/snapshots/function-tests/run-function-test.ts';
import { startupUseOf } from '../../run/snapshots/use.ts';
import { keepFailure } from '../../run/stored-runs/keep-failure.ts';
import { StartedPrograms } from '../../worlds/hosts/installed-programs/started-programs.ts';
import { isRealWorld, providerFor, type RealWorld } from '../../worlds/hosts/real-time/providers.ts';
import { RealHosts } from '../../worlds/hosts/real-time/real-hosts.ts';
import { declaredInWorker } from '../../worlds/hosts/worker-process/run-in-worker.ts';
import { requestedWorld } from './real-time-test.ts';
import type { PerformedTest } from './searched-test.ts';

/** The interface between a run and its test runner. */
export interface RunnerContext {
  readonly seeds?: SeedsOfTest;
  /** The test with its function, if it runs in this process, in real time. */
  readonly here?: LoadedTest | undefined;
  /** Receives the record of a run that did not pass and was stored. */
  onFailure?(record: RunRecord): unknown;
  /** Attaches a blind spot of a pass to the runner's own report. */
  onBlindSpot?(description: string): unknown;
}

/** The tests whose output has been shown, and the maximum number of lines to show. */
const shown = new Set<string>();
const MAX_PRINTED = 100;

/** The runner's timeout in ms. It is generous, for busy machines, and a hanging run is ended before it expires. */
export const TIMEOUT = 3_600_000;

/** The directory of Momus's own code, whose frames are removed from stacks. */
const OWN_CODE = new URL('../../', import.meta.url).pathname;

const STYLE = { paint: new Chalk({ level: 0 }), width: 100 };

/** The tests of each file, as the file declares them in the simulation. */
const declared = new Map<string, Promise<readonly DeclaredTest[]>>();

/** Runs a test for a test runner. Unless it passes, rejects with an error that runners display well. */
export async function runAsTest(
  task: Omit<TestTask, 'world'>,
  signal: AbortSignal,
  context: RunnerContext = {},
): Promise<void> {
  const { seeds = new SeedsOfTest(task.test, 1), here } = context;
  const test = here ?? (await declaredInside(task));
  const { date, timeZone, timeLimit, fileSystem, slowStart, parameters: systemParameters } = test;
  const chosen = requestedWorld() ?? test.world;
  const world = chosen ?? worldOfTest(test);
  const traced = defaultTracing(chosen);
  const file = `./${relative('', task.file)}`;
  const spec = functionTestSpec({
    system: file,
    systemParameters,
    workload: task.test,
    seed: task.seed,
    timeLimit,
    world,
    ...(traced && { traced }),
    ...((test.strict ?? isStrictByEnvironment()) && { strict: true }),
    accept: test.accept,
    interleave: test.interleave,
    ...(test.fewSuccesses && { fewSuccesses: true }),
  });
  const performWithSecrets = async (one: TestSpec, maySnapshot: boolean): Promise<TestResult> => {
    const inWorker = { ...task, world, traced, date, timeLimit, fileSystem, slowStart };
    const use = maySnapshot ? startupUseOf(one, test.seeds.at(-1)) : undefined;
    const result =
      here !== undefined && isRealWorld(world)
        ? await runHere(here, { ...task, timeLimit }, world, signal)
        : await runWithSnapshots(inWorker, { signal }, timeZone, use);
    if (result.mistake !== undefined) throw new UsageError(result.mistake);
    return result;
  };
  const performOnce = async (unconfirmed?: Outcome): Promise<PerformedTest> => {
    const performed: TestResult & { readonly isFromSnapshot?: boolean } = await performRedacted(
      spec,
      {},
      (restored) => performWithSecrets(restored, unconfirmed === undefined),
    );
    const outcome = judgeFunctionTest(spec, performed);
    if (performed.isFromSnapshot && outcome.valid !== true) return performOnce(outcome);
    return {
      performed,
      outcome: unconfirmed ? confirmedOutcome(outcome, unconfirmed) : outcome,
      further: [],
    };
  };
  const crashLimit = declaredCrashLimit({ spec, declared: test });
  const performing =
    (spec.interleave ?? crashLimit) === undefined
      ? performOnce()
      : (await import('./searched-test.ts')).performSearch(spec, crashLimit, signal);
  const {
    performed,
    outcome: judged,
    further,
  } = await performing.catch((error) => {
    throw error instanceof InvariantError
      ? error.with(`To reproduce: ${replayOf(file, task, chosen)}`)
      : error;
  });
  // A test in this process has printed its output already.
  if (here === undefined || !isRealWorld(world)) showPrinted(task.test, performed.printed);
  showServers(judged);
  const verdicts = [...judged.verdicts, ...seeds.add(task.seed, judged.verdicts, spec)];
  const outcome = { ...judged, verdicts, valid: together(verdicts.map(({ valid }) => valid)) };
  if (outcome.valid === true) {
    for (const spot of runBlindSpots(verdicts))
      await context.onBlindSpot?.(escapeForOutput(blindSpotText(spot)));
    return;
  }
  const { history, thrown } = performed;
  const place = { replay: replayOf(file, task, chosen), ...(await keepFailure(outcome, history)) };
  const record = recordOf(outcome, summarizeVerdicts(outcome.verdicts, history), {
    momus: 'npx momus',
    ...place,
  });
  await context.onFailure?.(record);
  throw asError(escapeForOutput([messageOf(record, thrown), ...further].join('\n\n')), thrown);
}

/** Runs a test in this process, in real time. */
async function runHere(
  test: LoadedTest,
  task: TestTask,
  world: RealWorld,
  signal: AbortSignal,
): Promise<TestResult> {
  const started = new StartedPrograms();
  const open = providerFor(world, test, started);
  const run = new TestRun(task, (of) => new RealHosts(of, { test, open, signal }));
  const result = await run.perform();
  return { ...result, programs: started.describe(), mistake: started.mistakeBehind(run.failure?.error) };
}

/** Prints the output of a test and its programs. If the test has several seeds, only the first seed's output is printed. */
function showPrinted(test: string, printed: ProgramOutput | undefined): void {
  if (printed === undefined || shown.has(test)) return;
  shown.add(test);
  console.log(
    escapeForOutput(printedText(printed, MAX_PRINTED, `npx momus test -t ${quoted(test)} shows all`, STYLE)),
  );
}

/** The descriptions of servers that have been printed. */
const shownServers = new Set<string>();

/** Prints which servers ran, once for all tests. */
function showServers({ servers }: Outcome): void {
  const text = serversText([servers]);
  if (text === undefined || shownServers.has(text)) return;
  shownServers.add(text);
  console.log(escapeForOutput(text));
}

async function declaredInside({ file, test }: Pick<TestTask, 'file' | 'test'>): Promise<DeclaredTest> {
  const all = declared.get(file) ?? declaredInWorker(file);
  declared.set(file, all);
  const found = (await all).find(({ name }) => name === test);
  if (found === undefined) throw new Error(`inside the simulation the file declares no test "${test}"`);
  return found;
}

/** Returns the command that replays a run that was not stored. `chosen` is its world, if one was chosen explicitly. */
function replayOf(file: string, { test, seed }: Omit<TestTask, 'world'>, chosen?: TestWorld): string {
  const where = chosen === undefined ? '' : ` --world ${chosen}`;
  return `npx momus test ${quoted(file)} -t ${quoted(test)}${where} --seed ${quoted(String(seed))}`;
}

/** Builds the message of a failure. The runner already shows an error's location and diff, so this adds the checkers' counterexamples. */
function messageOf(record: RunRecord, thrown: ThrownInside | undefined): string {
  const isOther = ({ checker }: { readonly checker: string }) =>
    thrown === undefined || checker !== 'failures';
  const checks = record.checks.filter(isOther);
  const valid = together(checks.map((check) => check.valid));
  const findings = record.findings.filter(isOther);
  const others = { ...record, valid, checks, findings };
  // Avoid repeating a violation that `check(...)` also threw.
  const found = findings.map(({ message, loss = '' }) => message.slice(loss.length).trimStart());
  const isNewInformation = thrown !== undefined && !found.some((message) => thrown.message.includes(message));
  return [
    ...(isNewInformation ? [thrown.message.trimEnd()] : []),
    ...(valid === true ? [] : [formatJudgement(others, STYLE)]),
    ...record.checks.flatMap((check) => (isOther(check) ? [] : (check.notes ?? []))),
    // The report of a program's crash already includes its output.
    ...(thrown === undefined ? [] : lastOutput(record.output, STYLE, '')),
    pointers(record)
      .map(([name, what]) => `${name}  ${what}`)
      .join('\n'),
  ].join('\n\n');
}

/** Creates an error with the stack of the test's own error, and the values that an assertion compared. */
function asError(message: string, thrown: ThrownInside | undefined): Error {
  const error = new Error(message);
  const { name = 'Error', stack = '', actual, expected } = thrown ?? {};
  const frames = stack.split('\n').filter((line) => /^\s+at /.test(line) && !line.includes(OWN_CODE));
  Object.assign(error, { name, stack: [`${name}: ${message}`, ...frames].join('\n') });
  return actual === undefined && expected === undefined ? error : Object.assign(error, { actual, expected });
}
