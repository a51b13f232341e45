import { randomUUID } from 'node:crypto';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { HistoryBuilder } from '../../../../histories/builder.ts';
import type { History } from '../../../../histories/history.ts';
import { requestedMeasurement } from '../../../core/code-coverage/measurement.ts';
import type { TestListeners, TestResult, TestTask } from '../../../core/function-test/run/task.ts';
import { COMPILE_CACHE } from '../../../core/runtime/cache-directory.ts';
import { onAbort } from '../../../core/runtime/on-abort.ts';
import type { Secrets } from '../../../core/secrets/redactor.ts';
import type { Stall } from '../../../core/watchdog/hang.ts';
import type { DeclaredTest } from '../../../core/world/function-tests.ts';
import { INTERNALS_FLAGS } from '../../node/realm/internals.ts';
import { borrow, type InProcess, type Loan, lend } from './lending.ts';
import {
  type ResultOf,
  type RunSpecRequest,
  type RunTestRequest,
  type SpecResult,
  STOP_FILE,
} from './protocol.ts';
import {
  type NotificationListener,
  TestProcess,
  WorkerCrashedError,
  type WorkerHandle,
} from './test-process.ts';

export interface WorkerListeners extends TestListeners {
  /** Aborts the run immediately. */
  readonly signal?: AbortSignal | undefined;
  /** Ends a run in virtual time soon. It then returns its results so far, which do not replay. */
  readonly prefixSignal?: AbortSignal | undefined;
  /** Called while the run computes without progress, and with null when it continues. */
  readonly onStall?: ((stall: Stall | null) => void) | undefined;
  /** Receives the secrets that the run has read, before any event that may contain them. */
  readonly onSecrets?: ((secrets: Secrets) => void) | undefined;
  /** Extra flags for Node. If this is set, the run gets a dedicated process. */
  readonly nodeFlags?: readonly string[] | undefined;
  /** Receives the messages of the module that runs at the halt, and may reply to them. */
  readonly onMessage?: ((message: unknown, reply: (value: unknown) => void) => void) | undefined;
}

/**
 * A process is replaced after this many runs. Each run creates and destroys dozens of realms, and V8 has been seen to crash
 * (SIGSEGV) after a few hundred. A run that crashes anyway is restarted.
 */
const MAX_RUNS = 30;

const DEFAULT_FLAGS = fileURLToPath(new URL('./default-flags.cjs', import.meta.url));

const FLAGS = [...INTERNALS_FLAGS, '--require', DEFAULT_FLAGS];

/**
 * Heap sizes in MB for a process that does not fork. Starting with room for a run's garbage makes V8 collect less
 * often.
 */
const HEAP_FLAGS = ['--min-semi-space-size=32', '--max-semi-space-size=64', '--initial-old-space-size=256'];

/**
 * Flags for a process that forks. Each fork pays a page fault for every page of the young generation, and repeats the
 * compilations that its injected faults cause, so both are kept small.
 */
const FORKING_FLAGS = [
  '--single-threaded',
  '--max-semi-space-size=8',
  '--max-inlined-bytecode-size-cumulative=200',
];

const PROGRAM = new URL('./serve.js', import.meta.url);

/** The locale of all runs, regardless of the machine's. */
const LOCALE = 'en_US.UTF-8';

/** The default time zone of tests. */
const UTC = 'UTC';

/**
 * Processes are pooled by time zone. This prefix on the time zone selects processes that take snapshots. They can fork because V8
 * runs single-threaded in them.
 */
const FORKING = 'forking:';

/** Whether all new processes of this thread can fork. */
let prefersForking = false;

/** This thread's idle processes, keyed by time zone. */
const idle = new Map<string, TestProcess[]>();

/** The source of this thread's processes: its own pool, or a loan. */
let inProcess: InProcess = inIdleProcess;

/** The processes that were found up to date during `withProjectAsItIs`, and are not checked again. Null outside that function. */
let trusted: WeakSet<TestProcess> | null = null;

/**
 * Runs a search during which this thread keeps its processes even if the project changes. `momus shrink` writes each
 * smaller test into the project, which would otherwise discard the process with its compiled code and snapshots.
 */
export async function withProjectAsItIs<T>(search: () => Promise<T>): Promise<T> {
  trusted = new WeakSet();
  try {
    return await search();
  } finally {
    trusted = null;
  }
}

/**
 * Makes new processes able to fork. Call it before a search with snapshots, so that the process that lists and replays the test can
 * also run the trials.
 */
export function preferForkingProcesses(): void {
  prefersForking = true;
}

/** Starts the process for the first request early, so that it loads its modules in parallel with this thread. */
export function prepareProcess(): void {
  const kind = kindFor(UTC);
  if (!idle.has(kind)) idle.set(kind, [newProcess(kind)]);
}

/** Lends this thread's processes to another thread, which calls `borrowProcesses`. */
export function lendProcesses(): Loan {
  return lend(inProcess);
}

/** Makes this thread use the processes of the named loan from now on. */
export function borrowProcesses(loan: string): void {
  inProcess = borrow(loan);
}

/** Runs one test with one seed in a new or reused worker process. See `RunTestRequest` for `module`. */
export async function runInWorker(
  task: TestTask,
  listeners: WorkerListeners = {},
  timeZone = UTC,
  module?: string,
): Promise<TestResult> {
  const kind = module === undefined ? timeZone : FORKING + timeZone;
  const { history, result } = await requestRun({ type: 'runTest', task, module }, listeners, kind);
  if (result === null) return { verdicts: [], counts: {}, faults: [], faultsBegan: [], output: {}, history };
  const { wear: _, ...testResult } = result;
  return { ...testResult, history };
}

/** Runs a spec whose servers are Node.js programs in a worker process. */
export async function performInWorker(
  request: Omit<RunSpecRequest, 'type' | 'halt' | 'happenings'>,
  listeners: WorkerListeners,
): Promise<SpecResult & { readonly history: History }> {
  const timeZone = request.snapshots === undefined ? UTC : FORKING + UTC;
  const { history, result } = await requestRun({ type: 'runSpec', ...request }, listeners, timeZone);
  return { ...(result ?? { counts: {}, endedBy: undefined }), history };
}

/** Requests a run, forwards its events and collects its history. The result is null if a listener stopped the run. */
function requestRun<R extends RunTestRequest | RunSpecRequest>(
  request: R,
  {
    onEvent,
    onHappening,
    onRestart,
    onMessage,
    onStall,
    onSecrets,
    halt,
    signal,
    prefixSignal,
    nodeFlags,
  }: WorkerListeners,
  timeZone = UTC,
): Promise<{ readonly history: History; readonly result: ResultOf<R> | null }> {
  const measurement = requestedMeasurement();
  const perform = async (process: WorkerHandle) => {
    let builder = new HistoryBuilder();
    let isStopped = false;
    const receive: NotificationListener = (notification) => {
      if (isStopped) return;
      if (notification.type === 'restarted') {
        builder = new HistoryBuilder();
        onRestart?.();
      } else if (notification.type === 'stall') onStall?.(notification.stall);
      else if (notification.type === 'secrets') onSecrets?.(notification.secrets);
      else if (notification.type === 'message')
        onMessage?.(notification.value, (value) => process.reply(value));
      else if (notification.type === 'happenings')
        for (const happening of notification.happenings) onHappening?.(happening);
      else
        isStopped = notification.events.some((event) => {
          builder.append(event);
          return onEvent?.(event) === 'stop';
        });
      if (isStopped) process.kill();
    };
    const stopListening = onAbort(signal, () => process.kill());
    const stopAwaitingPrefix = onAbort(prefixSignal, () => process.stop?.());
    try {
      const result = await process.request<R>(
        { ...request, halt, happenings: onHappening !== undefined, measurement },
        receive,
      );
      return { history: builder.build(), result };
    } catch (error) {
      if (isStopped) return { history: builder.build(), result: null };
      throw error;
    } finally {
      stopListening();
      stopAwaitingPrefix();
      if (prefixSignal?.aborted) process.kill();
    }
  };
  if (nodeFlags !== undefined) return inOwnProcess(nodeFlags, timeZone, perform);
  return inProcess(timeZone, perform).catch((error) => {
    // If V8 crashed, repeat the run in a new process. This is not possible with trace or message listeners, because what they have
    // already received cannot be retracted.
    if (!(error instanceof WorkerCrashedError) || onHappening !== undefined || onMessage !== undefined)
      throw error;
    onRestart?.();
    return inOwnProcess([], timeZone, perform);
  });
}

/** Lists the tests that a file declares, without running them. Rejects with a `UsageError` if it cannot be loaded. */
export function declaredInWorker(
  file: string,
  variables?: TestTask['variables'],
): Promise<readonly DeclaredTest[]> {
  return inProcess(UTC, (process) => process.request({ type: 'listTests', file, variables }));
}

/** Whether the seeds of a test may share their startup. The answer may be a false positive. It runs the startup, which may hang. */
export function mayShareStartupInWorker(
  task: TestTask,
  { signal, onStall }: Pick<WorkerListeners, 'signal' | 'onStall'>,
  timeZone = UTC,
): Promise<boolean> {
  return inProcess(timeZone, (process) => {
    const stopListening = onAbort(signal, () => process.kill());
    const receive: NotificationListener = (notification) => {
      if (notification.type === 'stall') onStall?.(notification.stall);
    };
    return process.request({ type: 'mayShareStartup', task }, receive).finally(stopListening);
  });
}

/**
 * Chooses the pool for a request. A forking process can serve any request, so an idle forking process is preferred to starting a new
 * process.
 */
function kindFor(timeZone: string): string {
  if (timeZone.startsWith(FORKING)) return timeZone;
  const isOnlyForkingIdle = !idle.get(timeZone)?.length && idle.get(FORKING + timeZone)?.length;
  return prefersForking || isOnlyForkingIdle ? FORKING + timeZone : timeZone;
}

async function inIdleProcess<T>(timeZone: string, use: (process: TestProcess) => Promise<T>): Promise<T> {
  const kind = kindFor(timeZone);
  const process = (await idleProcess(kind)) ?? newProcess(kind);
  trusted?.add(process);
  try {
    return await use(process);
  } finally {
    if (process.wear >= MAX_RUNS) process.kill();
    if (!process.isOver) idle.set(kind, [...(idle.get(kind) ?? []), process]);
  }
}

async function inOwnProcess<T>(
  flags: readonly string[],
  timeZone: string,
  use: (process: TestProcess) => Promise<T>,
): Promise<T> {
  const process = newProcess(timeZone, flags);
  return use(process).finally(() => process.kill());
}

function newProcess(timeZone: string, flags: readonly string[] = []): TestProcess {
  const localeEnv = { LANG: LOCALE, LC_ALL: LOCALE, LANGUAGE: LOCALE };
  const [TZ, ...kindFlags] = timeZone.startsWith(FORKING)
    ? [timeZone.slice(FORKING.length), ...FORKING_FLAGS]
    : [timeZone, ...HEAP_FLAGS];
  return new TestProcess(PROGRAM, [...FLAGS, ...kindFlags, ...flags], {
    TZ: TZ!,
    NODE_COMPILE_CACHE: COMPILE_CACHE,
    [STOP_FILE]: join(tmpdir(), `momus-stop-${randomUUID()}`),
    ...localeEnv,
  });
}

/** Finds an idle process whose view of the user's files is up to date. */
async function idleProcess(timeZone: string): Promise<TestProcess | undefined> {
  for (;;) {
    const process = idle.get(timeZone)?.pop();
    if (process === undefined) return undefined;
    if (process.cpuid !== globalThis.process.env.MOMUS_CPUID) process.kill();
    if (process.isOver) continue;
    if (process.runs === 0 || trusted?.has(process)) return process;
    // The request fails if the process has just been killed.
    if (!(await process.request({ type: 'isOutdated' }).catch(() => true))) return process;
    process.kill();
  }
}
