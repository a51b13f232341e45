import { FILE_SYSTEMS } from '../../faults/durability.ts';
import { ACCEPT_FORM, findAcceptError } from '../../spec/accept.ts';
import { chosenWorld } from '../../spec/auto-world.ts';
import type { Counts, DeclaredTest, FileSystemName, Mark, TestWorld } from '../../world/function-tests.ts';
import type { PermittedEnd } from '../../world/process-deployment.ts';
import type { Seed } from '../../world/random.ts';
import type { Backend } from '../tools/backend.ts';
import { hasUnawaitedClients, UNFINISHED } from '../tools/clients.ts';
import { allSettled } from '../tools/create-tools.ts';
import { MisuseError, rejectUnknownOptions } from '../tools/options.ts';
import { declareInvariants, lastChecks, stopWatching } from '../tools/promises.ts';
import type { TestTools, Time } from '../tools/test-tools.ts';
import { timeOf } from '../tools/time.ts';
import type { RunningOptions } from './running-options.ts';
import type { Suites } from './suites.ts';

/** The body of a function test. It receives the tools and the test's parameters. */
// biome-ignore lint/complexity/noBannedTypes: a test without parameters has none
export type TestFunction<P extends Counts = {}> = (tools: TestTools & { readonly parameters: P }) => unknown;

/** Options of a test. */
export interface TestOptions<P extends Counts = Counts> {
  /**
   * The world of its hosts. `auto` (default) runs in virtual time: it simulates Node.js programs and traces all others. `sim` simulates every program, and
   * `virtual` traces every program. `linux` and `running` use real time. `--world` overrides this option.
   */
  readonly world?: TestWorld | 'auto';
  /** The time zone of its hosts, as in `Europe/Berlin`; default: UTC. */
  readonly timeZone?: string;
  /** The date and time at which it begins: `2026-03-29T00:30Z`; default: 5 January 2026, 9:00 UTC. */
  readonly date?: string | Date;
  /** The test fails if it is still running after this much virtual time. Default: 1 h. */
  readonly timeLimit?: Time;
  /**
   * The hosts' file system, which determines what a power failure loses. Default: ext4 or XFS, chosen per
   * host by the seed. `posix` keeps only what POSIX guarantees: synced data, and names in synced directories.
   */
  readonly fileSystem?: FileSystemName;
  /**
   * Sizes of the test as positive integers, such as `{ customers: 3, deposits: 20 }`. The function receives
   * them as `parameters`. `momus shrink` minimizes them, and `--param customers=1` overrides them.
   */
  readonly parameters?: P;
  /**
   * Accepts a simulated PostgreSQL that runs transactions serially, because the test is not about isolation.
   * Otherwise a pass becomes `unknown` if a transaction read data that a concurrent transaction changed.
   */
  readonly serialTransactions?: boolean;
  /**
   * Crashes the host after every write, sync, rename, unlink and response in turn, in every disk state that may result. The crash takes the place
   * of the test's `losePower()` or `disk` nemesis. A number limits the crash states to try; the default is 1,000.
   */
  readonly crashPoints?: boolean | number;
  /**
   * Runs each operation of a sequential test twice at once, together with the operations that conflict with it, and interrupted, and compares the results with
   * serial runs, as `--interleave` does. A number limits the trials; the default is 100.
   */
  readonly interleave?: boolean | number;
  /** How long `interleave` waits for an interrupted system to recover, before it reports that. Default: 15 minutes. */
  readonly recoveryTime?: Time;
  /**
   * Whether groups of up to 16 seeds share the test's startup, that is, its initial `start` and `run` calls. By default, they do
   * if the startup is slow. Use `false` to search for races during startup.
   */
  readonly slowStart?: boolean;
  /** Makes a pass with a blind spot `unknown`, as `--strict` does. */
  readonly strict?: boolean;
  /**
   * Blind spots that do not count against a pass, each by its name and with a reason that reports show:
   * `{ 'pending-work': 'the client polls forever' }`.
   */
  readonly accept?: Readonly<Record<string, string>>;
  /** Exits of programs and of their child processes that are expected by design. Any other failure counts as a crash. */
  readonly mayEnd?: readonly PermittedEnd[];
  /** Accepts a run in which no operation succeeded, as `--few-successes` does. */
  readonly fewSuccesses?: boolean;
  /** Addresses of hosts that are already running, for the `running` world. A function is called when the test first needs a host. */
  readonly running?: RunningOptions | (() => RunningOptions);
}

const OPTIONS = [
  'world',
  'timeLimit',
  'timeZone',
  'date',
  'fileSystem',
  'crashPoints',
  'interleave',
  'recoveryTime',
  'slowStart',
  'parameters',
  'serialTransactions',
  'strict',
  'accept',
  'mayEnd',
  'fewSuccesses',
  'running',
] satisfies (keyof TestOptions)[];

/** Suggestions for option names that other test runners use. */
const SUGGESTIONS = {
  timeout: 'use timeLimit',
  seed: 'use test.each([seed])',
  seeds: 'use test.each(seeds)',
  runs: 'use test.each(runs)',
  skip: 'use test.skip',
  only: 'use test.only',
};

/** Maximum number of seeds for one test. `--runs` has the same limit. */
const MAX_SEEDS = 1_000_000;

/** A declared test with its function, which exists only in the process that has loaded its file. */
export interface LoadedTest extends DeclaredTest {
  readonly act: TestFunction<Counts>;
  readonly running?: TestOptions['running'];
  readonly serialTransactions?: boolean | undefined;
  readonly mayEnd?: TestOptions['mayEnd'];
  /** The source of the function. */
  readonly text: string;
  readonly begin: Suites['begin'];
}

/** Creates the `momus/test` module for a test file: the tools, and a `test` function that collects the declarations. */
export function createModule(
  tools: TestTools,
  suites: Suites,
): { readonly exports: object; readonly declared: LoadedTest[] } {
  const declared: LoadedTest[] = [];
  const testWithMark = (mark?: Mark) => {
    const each =
      (seeds: number | readonly Seed[]) =>
      (
        title: string,
        ...rest: readonly [LoadedTest['act']] | readonly [TestOptions, LoadedTest['act']]
      ): void => {
        suites.rejectNested(`test "${title}"`);
        const [options, act] = rest.length === 2 ? rest : [{}, rest[0]];
        const name = suites.fullName(title);
        if (typeof act !== 'function') throw new TypeError(`test "${name}" has no function`);
        if (declared.some((other) => other.name === name))
          throw new Error(`duplicate test name "${name}"; give each test a unique name`);
        const all = seedsOf(name, seeds);
        const { running, serialTransactions } = options;
        const parsedOptions = readOptions(options, name);
        const text = String(act);
        const mayEnd = isPermittedEnds(options.mayEnd) ? options.mayEnd : undefined;
        const extras = { mark, running, serialTransactions, mayEnd };
        declared.push({
          name,
          seeds: all,
          ...parsedOptions,
          ...extras,
          act: misuseOf(name, options) ?? suites.withHooks(act),
          text,
          begin: suites.begin,
        });
      };
    return Object.assign(each(1), { each });
  };
  const todo = (name: string) =>
    testWithMark('todo')(name, () => {
      throw new Error('this test is still to be written');
    });
  const test = Object.assign(testWithMark(), {
    only: testWithMark('only'),
    skip: testWithMark('skip'),
    todo,
  });
  return { exports: { test, ...tools }, declared };
}

/** If a test has invalid options, returns a replacement body that throws, so that only this test fails. */
function misuseOf(name: string, options: TestOptions): LoadedTest['act'] | undefined {
  try {
    rejectUnknownOptions(`test "${name}"`, options, OPTIONS, SUGGESTIONS);
    const mistake = findOptionsError(options);
    if (mistake !== undefined) throw new MisuseError(`test "${name}": accept: ${mistake}`);
    if (options.mayEnd !== undefined && !isPermittedEnds(options.mayEnd))
      throw new MisuseError(
        `test "${name}": mayEnd: expected a list such as [{ says: /pattern/, because: 'reason' }]`,
      );
    return undefined;
  } catch (error) {
    return () => Promise.reject(error);
  }
}

function isPermittedEnds(value: unknown): boolean {
  return (
    Array.isArray(value) &&
    value.every((entry) => typeof entry?.says?.test === 'function' && typeof entry.because === 'string')
  );
}

/** Returns the first mistake in the `accept` option, or undefined if it is valid. */
function findOptionsError({ accept = {} }: TestOptions): string | undefined {
  if (typeof accept !== 'object' || accept === null || Array.isArray(accept)) return ACCEPT_FORM;
  return Object.entries(accept)
    .map(([name, reason]) => findAcceptError(name, reason))
    .find((mistake) => mistake !== undefined);
}

/** Returns the seeds for `test.each`. A number `n` means the seeds 1 to `n`. */
export function seedsOf(test: string, seeds: number | readonly Seed[]): readonly Seed[] {
  const isCount = typeof seeds === 'number';
  if (isCount ? !Number.isInteger(seeds) || seeds > MAX_SEEDS : typeof seeds === 'string')
    throw new Error(
      `test "${test}": each takes a list of seeds, or a whole number up to ${MAX_SEEDS}; got ${seeds}`,
    );
  const all = typeof seeds === 'number' ? Array.from({ length: seeds }, (_, i) => i + 1) : [...seeds];
  if (all.length === 0) throw new Error(`test "${test}" has no seeds, so it would never run`);
  return all;
}

function readOptions(options: TestOptions, name: string): Omit<DeclaredTest, 'name' | 'seeds' | 'mark'> {
  const { world, running, timeZone, date, timeLimit, fileSystem, parameters, strict, fewSuccesses } = options;
  const { crashPoints = false, interleave = false, slowStart } = options;
  for (const [option, value] of Object.entries({ crashPoints, interleave }))
    if (typeof value !== 'boolean' && !(Number.isSafeInteger(value) && value >= 1))
      throw new TypeError(`test "${name}": ${option} must be true or a positive integer; got ${value}`);
  if (crashPoints && interleave)
    throw new TypeError(`test "${name}": choose either crashPoints or interleave`);
  // Throws if the time zone is unknown.
  if (timeZone !== undefined) Intl.DateTimeFormat('en', { timeZone });
  if (fileSystem !== undefined && !FILE_SYSTEMS.includes(fileSystem))
    throw new TypeError(`test "${name}": fileSystem must be ext4, xfs, btrfs or posix; got ${fileSystem}`);
  const startTime = date === undefined ? undefined : new Date(date).getTime();
  if (Number.isNaN(startTime)) throw new TypeError(`test "${name}": "${date}" is not a valid date`);
  for (const [parameter, value] of Object.entries(parameters ?? {}))
    if (!Number.isSafeInteger(value) || value < 1)
      throw new TypeError(`test "${name}": parameter ${parameter} must be a positive integer; got ${value}`);
  return {
    world: chosenWorld(world) ?? (running === undefined ? undefined : 'running'),
    timeZone,
    fileSystem,
    date: startTime,
    timeLimit: timeLimit === undefined ? undefined : timeOf(timeLimit) * 1e6,
    parameters,
    crashPoints: crashPoints === false ? undefined : crashPoints,
    interleave: interleave === false ? undefined : interleave,
    recoveryTime: options.recoveryTime === undefined ? undefined : timeOf(options.recoveryTime) * 1e6,
    slowStart: slowStart === undefined ? undefined : Boolean(slowStart),
    strict: strict === undefined ? undefined : Boolean(strict),
    accept: options.accept && findOptionsError(options) === undefined ? { ...options.accept } : undefined,
    fewSuccesses: fewSuccesses === undefined ? undefined : Boolean(fewSuccesses),
  };
}

/** How long to wait for functions that the test did not await. Their errors in that time still fail the test. */
const GRACE_PERIOD = '10 s';

/** Calls a test function with its tools and parameters. `done` receives the error, if it throws. */
export function runTest(
  { act, parameters, text, begin }: LoadedTest,
  tools: TestTools,
  backend: Backend,
  overrides: Counts,
  done: (failure?: { readonly error: unknown }) => void,
): void {
  begin(backend.misuse);
  declareInvariants(backend, text);
  Promise.resolve()
    .then(() => act({ ...tools, parameters: { ...parameters, ...overrides } }))
    .then((result) => {
      if (result === false) throw new Error('the test returned false');
      if (/Generator\]$/.test(Object.prototype.toString.call(result)))
        throw new MisuseError('the function of a test must not be a generator: its body would never run');
      return allSettled(GRACE_PERIOD);
    })
    .then(() => {
      if (hasUnawaitedClients()) backend.note(UNFINISHED, { what: 'clients(...)' });
    })
    .then(lastChecks)
    .then(
      () => {
        backend.checkAgain?.();
        done();
      },
      (error) => {
        stopWatching();
        if (error instanceof MisuseError) backend.misuse(error);
        done({ error });
      },
    );
}
