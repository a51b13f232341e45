import { fileURLToPath } from 'node:url';
import { HistoryBuilder } from '../../../../histories/builder.ts';
import type { History } from '../../../../histories/history.ts';
import type { TestListeners, TestResult, TestTask } from '../../../core/function-test/run/task.ts';
import { onAbort } from '../../../core/runtime/on-abort.ts';
import type { DeclaredTest } from '../../../core/world/function-tests.ts';
import { INTERNALS_FLAGS } from '../../node/realm/internals.ts';
import { borrow, type InProcess, type Loan, lend } from './lending.ts';
import type { ResultOf, RunSpecRequest, RunTestRequest, SpecResult } from './protocol.ts';
import {
  type NotificationListener,
  TestProcess,
  WorkerCrashedError,
  type WorkerHandle,
} from './test-process.ts';

export interface WorkerListeners extends TestListeners {
  /** Ends the run at once. */
  readonly signal?: AbortSignal | undefined;
  /** Further flags for Node, with which the run gets a process to itself. */
  readonly nodeFlags?: readonly string[] | undefined;
  /** Receives the messages of the module that works at the halt, and may answer them. */
  readonly onMessage?: ((message: unknown, reply: (value: unknown) => void) => void) | undefined;
}

/**
 * Runs after which a process is replaced. Each makes and ends dozens of realms, and V8 has been seen to fail (SIGSEGV) after some hundreds; a run
 * in which that happens all the same begins anew.
 */
const MAX_RUNS = 30;

const DEFAULT_FLAGS = fileURLToPath(new URL('./default-flags.cjs', import.meta.url));

const FLAGS = [...INTERNALS_FLAGS, '--require', DEFAULT_FLAGS];

/** The heap of a process that does not fork, in MB. With room for the garbage of a run from the start, V8 collects less often. */
const HEAP_FLAGS = ['--min-semi-space-size=32', '--max-semi-space-size=64', '--initial-old-space-size=256'];

/**
 * Further flags of a process that forks. Each copy pays a page fault for every page of the young generation, and repeats the
 * compilations that its faults cause, so both are kept small.
 */
const FORKING_FLAGS = [
  '--single-threaded',
  '--max-semi-space-size=8',
  '--max-inlined-bytecode-size-cumulative=200',
];

const PROGRAM = new URL('./serve.js', import.meta.url);

/** The language of all runs, whatever the machine has. */
const LANGUAGE = 'en_US.UTF-8';

/** The time zone of tests that name none. */
const UTC = 'UTC';

/** Precedes the time zone of processes that take snapshots. They can fork because V8 has no work in other threads. */
const FORKING = 'forking:';

/** Whether all new processes of this thread can fork. */
let prefersForking = false;

/** Idle processes of this thread, by their time zones. */
const idle = new Map<string, TestProcess[]>();

/** Where this thread gets its processes. */
let inProcess: InProcess = inIdleProcess;

/** The processes that were up to date at some time during `withProjectAsItIs`; null outside of that. */
let trusted: WeakSet<TestProcess> | null = null;

/**
 * Performs a search during which this thread keeps its processes, although the project changes. `momus shrink` writes each smaller test
 * into the project, which would cost a new process, with its compiled code and snapshots.
 */
export async function withProjectAsItIs<T>(search: () => Promise<T>): Promise<T> {
  trusted = new WeakSet();
  try {
    return await search();
  } finally {
    trusted = null;
  }
}

/** Announces a search with snapshots, so that the process which lists and replays the test can also perform its trials. */
export function preferForkingProcesses(): void {
  prefersForking = true;
}

/** Starts the process that the first request will need, so that it loads its modules while this thread does. */
export function prepareProcess(): void {
  const kind = kindFor(UTC);
  if (!idle.has(kind)) idle.set(kind, [newProcess(kind)]);
}

/** Lends the processes of this thread to another one, which calls `borrowProcesses`. */
export function lendProcesses(): Loan {
  return lend(inProcess);
}

/** Has this thread use the processes of the loan of this name from now on. */
export function borrowProcesses(loan: string): void {
  inProcess = borrow(loan);
}

/** Runs one test with one seed in a process of its own, or in one that has done so before. `module`: see `RunTestRequest`. */
export async function runInWorker(
  task: TestTask,
  listeners: WorkerListeners = {},
  timeZone = UTC,
  module?: string,
): Promise<TestResult> {
  const kind = module === undefined ? timeZone : FORKING + timeZone;
  const { history, result } = await follow({ type: 'runTest', task, module }, listeners, kind);
  return { ...(result ?? { verdicts: [], counts: {}, faults: [], faultsBegan: [], output: {} }), history };
}

/** Performs a spec whose servers are Node programs in such a process. */
export async function performInWorker(
  request: Pick<RunSpecRequest, 'module' | 'spec' | 'folder' | 'snapshots'>,
  listeners: WorkerListeners,
): Promise<SpecResult & { readonly history: History }> {
  const timeZone = request.snapshots === undefined ? UTC : FORKING + UTC;
  const { history, result } = await follow({ type: 'runSpec', ...request }, listeners, timeZone);
  return { ...(result ?? { counts: {}, endedBy: undefined }), history };
}

/** Requests a run, passes its events on and collects its history. The result is null if a listener stopped the run. */
function follow<R extends RunTestRequest | RunSpecRequest>(
  request: R,
  { onEvent, onHappening, onRestart, onMessage, halt, signal, nodeFlags }: WorkerListeners,
  timeZone = UTC,
): Promise<{ readonly history: History; readonly result: ResultOf<R> | null }> {
  const perform = async (process: WorkerHandle) => {
    let builder = new HistoryBuilder();
    let isStopped = false;
    const receive: NotificationListener = (notification) => {
      if (isStopped) return;
      if (notification.type === 'restarted') {
        builder = new HistoryBuilder();
        onRestart?.();
      } else if (notification.type === 'message')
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
    try {
      const result = await process.request<R>(
        { ...request, halt, happenings: onHappening !== undefined },
        receive,
      );
      return { history: builder.build(), result };
    } catch (error) {
      if (isStopped) return { history: builder.build(), result: null };
      throw error;
    } finally {
      stopListening();
    }
  };
  if (nodeFlags !== undefined) return inOwnProcess(nodeFlags, timeZone, perform);
  return inProcess(timeZone, perform).catch((error) => {
    // The run is the same in a new process, but a trace can't be taken back.
    if (!(error instanceof WorkerCrashedError) || onHappening !== undefined || onMessage !== undefined)
      throw error;
    onRestart?.();
    return inOwnProcess([], timeZone, perform);
  });
}

/** Reads which tests a file declares; none is run. Rejects with a `UsageError` if it can't be loaded. */
export function declaredInWorker(
  file: string,
  variables?: TestTask['variables'],
): Promise<readonly DeclaredTest[]> {
  return inProcess(UTC, (process) => process.request({ type: 'listTests', file, variables }));
}

/** The kind of process for a request. A process that can fork serves any request, so an idle one saves starting another. */
function kindFor(timeZone: string): string {
  if (timeZone.startsWith(FORKING)) return timeZone;
  const isOnlyIdle = !idle.get(timeZone)?.length && idle.get(FORKING + timeZone)?.length;
  return prefersForking || isOnlyIdle ? FORKING + timeZone : timeZone;
}

async function inIdleProcess<T>(timeZone: string, act: (process: TestProcess) => Promise<T>): Promise<T> {
  const kind = kindFor(timeZone);
  const process = (await idleProcess(kind)) ?? newProcess(kind);
  trusted?.add(process);
  try {
    return await act(process);
  } finally {
    if (process.wear >= MAX_RUNS) process.kill();
    if (!process.isOver) idle.set(kind, [...(idle.get(kind) ?? []), process]);
  }
}

async function inOwnProcess<T>(
  flags: readonly string[],
  timeZone: string,
  act: (process: TestProcess) => Promise<T>,
): Promise<T> {
  const process = newProcess(timeZone, flags);
  return act(process).finally(() => process.kill());
}

function newProcess(timeZone: string, flags: readonly string[] = []): TestProcess {
  const language = { LANG: LANGUAGE, LC_ALL: LANGUAGE, LANGUAGE };
  const [TZ, ...own] = timeZone.startsWith(FORKING)
    ? [timeZone.slice(FORKING.length), ...FORKING_FLAGS]
    : [timeZone, ...HEAP_FLAGS];
  return new TestProcess(PROGRAM, [...FLAGS, ...own, ...flags], { TZ: TZ!, ...language });
}

/** Finds an idle process that has read the user's files as they are now. */
async function idleProcess(timeZone: string): Promise<TestProcess | undefined> {
  for (;;) {
    const process = idle.get(timeZone)?.pop();
    if (process === undefined) return undefined;
    if (process.isOver) continue;
    if (process.runs === 0 || trusted?.has(process)) return process;
    if (!(await process.request({ type: 'isOutdated' }))) return process;
    process.kill();
  }
}
