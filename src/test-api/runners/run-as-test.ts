import { relative } from 'node:path';
import { Chalk } from 'chalk';
import { together } from '../../../checkers/compose.ts';
import { UsageError } from '../../core/errors/usage-error.ts';
import { judgeFunctionTest } from '../../core/function-test/judging/judge.ts';
import type { ThrownInside } from '../../core/function-test/run/failure.ts';
import type { TestTask } from '../../core/function-test/run/task.ts';
import { TestRun } from '../../core/function-test/run/test-run.ts';
import type { LoadedTest } from '../../core/function-test/test-file/declared-tests.ts';
import { runBlindSpots } from '../../core/spec/blind-spots.ts';
import type { Outcome, ProgramOutput } from '../../core/spec/outcome.ts';
import { quoted } from '../../core/spec/quoted.ts';
import { type FunctionTest, resolveFunctionTest } from '../../core/spec/resolve-function-test.ts';
import { SpecErrors } from '../../core/spec/spec-errors.ts';
import { isStrictByEnvironment } from '../../core/spec/strict-environment.ts';
import type { TestSpec } from '../../core/spec/test-spec.ts';
import { blindSpotText } from '../../report/blind-spots.ts';
import { escapeForOutput } from '../../report/escape.ts';
import { pointers } from '../../report/judged-run.ts';
import { formatJudgement, lastOutput } from '../../report/judgement.ts';
import { printedText } from '../../report/printed.ts';
import { summarizeVerdicts } from '../../report/record/judged.ts';
import { type RunRecord, recordOf } from '../../report/record/record.ts';
import { SeedsOfTest } from '../../report/seeds-of-test.ts';
import { serversText } from '../../report/servers.ts';
import { performRedacted } from '../../run/secrets/redacted-run.ts';
import { keepFailure } from '../../run/stored-runs/keep-failure.ts';
import { testsOfRunnerFile } from '../../run/user-files/declared-tests.ts';
import { StartedPrograms } from '../../worlds/hosts/installed-programs/started-programs.ts';
import { providerFor, type RealWorld } from '../../worlds/hosts/real-time/providers.ts';
import { RealHosts } from '../../worlds/hosts/real-time/real-hosts.ts';
import { driveTest, type PerformedTest } from './driven-test.ts';
import { requestedWorld } from './real-time-test.ts';

type RunnerTask = Pick<TestTask, 'file' | 'test' | 'seed'>;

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

/** Runs a test for a test runner. Unless it passes, rejects with an error that runners display well. */
export async function runAsTest(
  task: RunnerTask,
  signal: AbortSignal,
  context: RunnerContext = {},
): Promise<void> {
  const { seeds = new SeedsOfTest(task.test, 1), here } = context;
  const test = await resolveTest(task, here);
  const { spec } = test;
  // The driver explains why a search cannot run in real time.
  const isHere = here !== undefined && here.crashPoints === undefined;
  const {
    performed,
    outcome: judged,
    further,
  } = await (isHere ? runHere(here, test, signal) : driveTest(test, signal));
  // A test in this process has printed its output already.
  if (!isHere) showPrinted(task.test, performed.printed);
  showServers(judged);
  const outcome = seeds.add(task.seed, judged);
  if (outcome.valid === true) {
    for (const spot of runBlindSpots(outcome.verdicts))
      await context.onBlindSpot?.(escapeForOutput(blindSpotText(spot)));
    return;
  }
  const { history, thrown, logs } = performed;
  const place = { replay: replayOf(spec), ...(await keepFailure(outcome, history, undefined, logs)) };
  const record = recordOf(outcome, summarizeVerdicts(outcome.verdicts, history), {
    momus: 'npx momus',
    ...place,
  });
  await context.onFailure?.(record);
  throw asError(escapeForOutput([messageOf(record, thrown), ...further].join('\n\n')), thrown);
}

async function resolveTest(
  { file, test, seed }: RunnerTask,
  here: LoadedTest | undefined,
): Promise<FunctionTest> {
  const tests = here === undefined ? await testsOfRunnerFile(file) : [{ ...here, name: test }];
  const declared = tests.find(({ name }) => name === test);
  if (declared === undefined) throw new Error(`inside the simulation the file declares no test "${test}"`);
  const strict = declared.strict ?? isStrictByEnvironment();
  const input = { system: `./${relative('', file)}`, workload: test, seed, world: requestedWorld(), strict };
  return resolveFunctionTest(input, { file, tests }, new SpecErrors(() => undefined));
}

/** Runs a test in this process, in real time. */
async function runHere(
  test: LoadedTest,
  { spec, file }: FunctionTest,
  signal: AbortSignal,
): Promise<PerformedTest> {
  const started = new StartedPrograms();
  const open = providerFor(spec.world as RealWorld, test, started);
  const task = { file: file.file, test: spec.workload, seed: spec.seed, timeLimit: test.timeLimit };
  const performed = await performRedacted(spec, {}, async () => {
    const run = new TestRun(task, (of) => new RealHosts(of, { test, open, signal }));
    const result = await run.perform();
    const mistake = started.mistakeBehind(run.failure?.error);
    if (mistake !== undefined) throw new UsageError(mistake);
    return { ...result, programs: started.describe() };
  });
  return { performed, outcome: judgeFunctionTest(spec, performed), further: [] };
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

/** Returns the command that replays a run that was not stored. A spec has `traced` only if no world was chosen. */
function replayOf({ system, workload, seed, world, traced }: TestSpec): string {
  const where = traced === undefined ? ` --world ${world}` : '';
  return `npx momus test ${quoted(system)} -t ${quoted(workload)}${where} --seed ${quoted(String(seed))}`;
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
