import { HistoryBuilder } from '../../../../histories/builder.ts';
import type { History } from '../../../../histories/history.ts';
import type { TestListeners, TestResult, TestTask } from '../../../core/function-test/run/task.ts';
import { onAbort } from '../../../core/runtime/on-abort.ts';
import type { DeclaredTest } from '../../../core/world/function-tests.ts';
import { INTERNALS_FLAGS } from '../../node/realm/internals.ts';
import { borrow, type InProcess, type Loan, lend } from './lending.ts';
import type { Answer, Extras, RunQuestion, SpecQuestion, SpecResult } from './messages.ts';
import { type AskedProcess, type NewsListener, TestProcess, WorkerCrashedError } from './test-process.ts';

export interface WorkerListeners extends TestListeners {
  /** Ends the run at once. */
  readonly signal?: AbortSignal | undefined;
  /** Further flags for Node, with which the run gets a process to itself. */
  readonly nodeFlags?: readonly string[] | undefined;
  /** Receives the messages of the module that works at the halt, and may answer them. */
  readonly onSaid?: ((said: unknown, answer: (reply: unknown) => void) => void) | undefined;
}

/**
 * Runs after which a process is replaced. Each makes and ends dozens of realms, and V8 has been seen to fail (SIGSEGV) after some hundreds; a run
 * in which that happens all the same begins anew.
 */
const MAX_RUNS = 30;

/** Node's flags: with room for what a run makes and drops (MB), V8 moves less of it. */
const FLAGS = [...INTERNALS_FLAGS, '--max-semi-space-size=64'];

const PROGRAM = new URL('./serve.js', import.meta.url);

/** The language of all runs, whatever the machine has. */
const LANGUAGE = 'en_US.UTF-8';

/** The time zone of tests that name none. */
const UTC = 'UTC';

/** Idle processes of this thread, by their time zones. */
const idle = new Map<string, TestProcess[]>();

/** Where this thread gets its processes. */
let inProcess: InProcess = inIdleProcess;

/** Starts the process that the first question will need, so that it loads its modules while this thread does. */
export function prepareProcess(): void {
  if (!idle.has(UTC)) idle.set(UTC, [newProcess(UTC)]);
}

/** Lends the processes of this thread to another one, which calls `borrowProcesses`. */
export function lendProcesses(): Loan {
  return lend(inProcess);
}

/** Has this thread use the processes of the loan of this name from now on. */
export function borrowProcesses(loan: string): void {
  inProcess = borrow(loan);
}

/** Runs one test with one seed in a process of its own, or in one that has done so before. */
export async function runInWorker(
  task: TestTask,
  listeners: WorkerListeners = {},
  timeZone?: string,
): Promise<TestResult> {
  const question = { run: task, ...extrasFor(listeners) };
  const { history, answer } = await follow(question, listeners, timeZone);
  if (answer === null) return { history, verdicts: [], counts: {}, faults: [], faultsBegan: [], output: {} };
  if (!('verdicts' in answer)) throw new Error('the process of the test gave an answer to something else');
  return { ...answer, history };
}

/** Performs a spec whose servers are Node programs in such a process. */
export async function performInWorker(
  asked: Omit<SpecQuestion, keyof Extras>,
  listeners: WorkerListeners,
): Promise<SpecResult & { readonly history: History }> {
  const question = { ...asked, ...extrasFor(listeners) };
  const { history, answer } = await follow(question, listeners);
  if (answer === null) return { history, counts: {}, endedBy: undefined };
  if ('verdicts' in answer || !('endedBy' in answer))
    throw new Error('the process of the servers gave an answer to something else');
  return { ...answer, history };
}

function extrasFor({ onHappening, halt }: WorkerListeners): Extras {
  return { happenings: onHappening !== undefined, halt };
}

/** Asks for a run, passes its events on and collects its history; the answer is null if a listener has stopped it. */
function follow(
  question: RunQuestion | SpecQuestion,
  { onEvent, onHappening, onRestart, onSaid, signal, nodeFlags }: WorkerListeners,
  timeZone = UTC,
): Promise<{ readonly history: History; readonly answer: Answer | null }> {
  const perform = async (process: AskedProcess) => {
    let builder = new HistoryBuilder();
    let isStopped = false;
    const receive: NewsListener = (news) => {
      if (isStopped) return;
      if ('restarted' in news) {
        builder = new HistoryBuilder();
        onRestart?.();
      } else if ('said' in news) onSaid?.(news.said, (reply) => process.reply(reply));
      else if ('happenings' in news) for (const happening of news.happenings) onHappening?.(happening);
      else
        isStopped = news.events.some((event) => {
          builder.append(event);
          return onEvent?.(event) === 'stop';
        });
      if (isStopped) process.kill();
    };
    const stopListening = onAbort(signal, () => process.kill());
    try {
      const answer = await process.ask(question, receive);
      return { history: builder.build(), answer };
    } catch (error) {
      if (isStopped) return { history: builder.build(), answer: null };
      throw error;
    } finally {
      stopListening();
    }
  };
  if (nodeFlags !== undefined) return inOwnProcess(nodeFlags, timeZone, perform);
  return inProcess(timeZone, perform).catch((error) => {
    // The run is the same in a new process, but a trace can't be taken back.
    if (!(error instanceof WorkerCrashedError) || onHappening !== undefined || onSaid !== undefined)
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
  return inProcess(UTC, async (process) => {
    const answer = await process.ask({ declaredIn: file, variables });
    return 'declared' in answer ? answer.declared : [];
  });
}

async function inIdleProcess<T>(timeZone: string, act: (process: TestProcess) => Promise<T>): Promise<T> {
  const process = (await idleProcess(timeZone)) ?? newProcess(timeZone);
  try {
    return await act(process);
  } finally {
    if (process.runs >= MAX_RUNS) process.kill();
    if (!process.isOver) idle.set(timeZone, [...(idle.get(timeZone) ?? []), process]);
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
  return new TestProcess(PROGRAM, [...FLAGS, ...flags], { TZ: timeZone, ...language });
}

/** Finds an idle process that has read the user's files as they are now. */
async function idleProcess(timeZone: string): Promise<TestProcess | undefined> {
  for (;;) {
    const process = idle.get(timeZone)?.pop();
    if (process === undefined) return undefined;
    if (process.isOver) continue;
    if (process.runs === 0) return process;
    const answer = await process.ask('is outdated');
    if ('isOutdated' in answer && !answer.isOutdated) return process;
    process.kill();
  }
}
