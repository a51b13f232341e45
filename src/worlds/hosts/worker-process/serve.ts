// The process in which tests run in virtual time: it sees Node's internals, and has the time zone of the test and always the same language.

import { outsider } from '../../../core/determinism/thread-state.ts';
import type { TestListeners } from '../../../core/function-test/run/task.ts';
import { projectsHaveChanged } from '../../node/files/project-folders.ts';
import { declaredIn, runInVirtualTime } from '../virtual-time/run-in-virtual-time.ts';
import { flushBeforeMessages } from './conversation.ts';
import {
  errorResponse,
  type ParentMessage,
  type Request,
  type ResultOf,
  type RunSpecRequest,
  type RunTestRequest,
  type SpecResult,
  type WorkerMessage,
} from './protocol.ts';
import { stopAtFailedAssertion, watchProcess, whileBusy } from './watch-process.ts';

/** Events that are sent together. */
const BATCH = 500;

// Programs can see the permissions of the files that this process creates for them.
process.umask(0o022);
watchProcess();
stopAtFailedAssertion();

const sendRaw = process.send!.bind(process);
const send = (message: WorkerMessage) => void sendRaw(message);
process.on('message', (message: ParentMessage) => {
  if (message.type === 'reply' || message.type === 'stop') return;
  const respond = async () => send({ type: 'result', result: await handle(message) });
  whileBusy(respond).catch((error) => send(errorResponse(error)));
});

async function handle(request: Request): Promise<ResultOf> {
  if (request.type === 'isOutdated') return projectsHaveChanged();
  if (request.type === 'listTests') return declaredIn(request.file, request.variables);
  if (request.type === 'repeat') throw new Error(`unsupported request: ${request.type}`);
  const events = inBatches((batch) => send({ type: 'events', events: batch }));
  const all = inBatches((batch) => send({ type: 'happenings', happenings: batch }));
  flushBeforeMessages(events.flush);
  const result = await run(request, {
    onEvent: outsider(events.add),
    onHappening: request.happenings ? outsider(all.add) : undefined,
    halt: request.halt,
    onRestart() {
      events.flush();
      send({ type: 'restarted' });
    },
  });
  events.flush();
  all.flush();
  return result;
}

async function run(request: RunTestRequest | RunSpecRequest, listeners: TestListeners): Promise<ResultOf> {
  if (request.type === 'runTest') {
    if (request.module !== undefined)
      return ((await import(request.module)) as TrialPerformer).performTrial(request.task, listeners);
    const { history: _, ...result } = await runInVirtualTime({ ...request.task, ...listeners });
    return result;
  }
  const { perform } = (await import(request.module)) as SpecPerformer;
  return perform(request, listeners);
}

/** A module that performs the runs of a search in a function test. */
interface TrialPerformer {
  performTrial(task: RunTestRequest['task'], listeners: TestListeners): Promise<ResultOf<RunTestRequest>>;
}

/** A module that performs specs. */
interface SpecPerformer {
  perform(request: RunSpecRequest, listeners: TestListeners): Promise<SpecResult>;
}

function inBatches(pass: (some: never[]) => void) {
  let some: unknown[] = [];
  const flush = () => {
    pass(some as never[]);
    some = [];
  };
  const add = (one: unknown): void => {
    if (some.push(one) === BATCH) flush();
  };
  return { add, flush };
}
