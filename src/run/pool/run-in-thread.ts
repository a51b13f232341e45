import { getHeapStatistics } from 'node:v8';
import { Worker } from 'node:worker_threads';
import type { Verdict } from '../../../checkers/checker.ts';
import { errorMessage } from '../../core/controller/settle.ts';
import { counted } from '../../core/text/counts.ts';
import { describeHang } from '../../core/watchdog/hang.ts';
import { watchThread } from '../../core/watchdog/standstill.ts';
import type { ThreadData } from './begin-task.ts';

/** The end of a thread. `died`: by an uncaught error, `process.exit`, a hang, or a message that can't be read here. */
export type ThreadEnd =
  | { readonly how: 'done' | 'out-of-memory' }
  | { readonly how: 'died'; readonly error: Error };

/** The messages of a thread, and its end. */
export interface ThreadResult<Message> {
  readonly messages: readonly Message[];
  readonly end: ThreadEnd;
}

/**
 * Runs a task in a thread of its own, which has as much memory as this process, and can run out of it without ending the process. `isAll`
 * decides by the messages whether the thread is done, since a thread may end early in many ways, or never. `patience`: processor time that
 * it may use without a message, ms; default: no limit.
 */
export async function runInThread<Message>(
  module: URL,
  task: unknown,
  isAll: (messages: readonly Message[]) => boolean,
  { patience = Number.POSITIVE_INFINITY }: { patience?: number } = {},
): Promise<ThreadResult<Message>> {
  const begun = new Int32Array(new SharedArrayBuffer(8));
  const thread = new Worker(module, {
    workerData: { task, begun } satisfies ThreadData,
    resourceLimits: { maxOldGenerationSizeMb: megabytes() },
  });
  const messages: Message[] = [];
  let end: ThreadEnd | undefined;
  const endIt = (how: ThreadEnd) => {
    end ??= how;
    void thread.terminate();
  };
  const dieOf = (why: string) => endIt({ how: 'died', error: new Error(why) });
  const endWatch = watchThread(
    {
      number: () => begun[1]!,
      progress: () => (begun[0] === 0 ? null : messages.length),
      patience,
    },
    (how) => dieOf(describeHang(how, null).error),
  );
  thread.on('message', (message: Message) => {
    messages.push(message);
    if (isAll(messages)) endIt({ how: 'done' });
  });
  thread.on('messageerror', (error) =>
    dieOf(`a message from its thread cannot be read: ${errorMessage(error)}`),
  );
  // Anything may be thrown.
  thread.on('error', (error: unknown) => {
    const isOut = (error as NodeJS.ErrnoException | null)?.code === 'ERR_WORKER_OUT_OF_MEMORY';
    if (isOut) end ??= { how: 'out-of-memory' };
    else end ??= { how: 'died', error: error instanceof Error ? error : new Error(errorMessage(error)) };
  });
  // All messages have arrived by then.
  const code = await new Promise<number>((resolve) => thread.on('exit', resolve));
  endWatch();
  return { messages, end: end ?? { how: 'died', error: new Error(`its thread exited with code ${code}`) } };
}

/** The verdict of a checker whose thread ended before there was one. */
export function withoutVerdict(checker: string, events: number, end: ThreadEnd): Verdict {
  const reason =
    end.how === 'died'
      ? `the checker ${checker} gave no verdict: ${end.error.message}`
      : `it ran out of memory while checking the ${counted(events, 'event')}; ${moreMemory()}`;
  return { checker, valid: 'unknown', anomalies: [], counts: {}, vacuous: [], reason };
}

/** Advice for a run that has used up the memory. */
export function moreMemory(): string {
  return `give node more than ${megabytes()} MB: NODE_OPTIONS=--max-old-space-size=${4 * megabytes()}`;
}

function megabytes(): number {
  return Math.floor(getHeapStatistics().heap_size_limit / 2 ** 20);
}
