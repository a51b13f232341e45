// Entry point of the worker process that runs tests in virtual time. It has access to Node's internals, the test's time zone and a fixed
// locale.

import { existsSync } from 'node:fs';
import { flushCompileCache } from 'node:module';
import { beginMeasuring } from '../../../core/code-coverage/measurement.ts';
import { THREAD, wrapAsHostCode } from '../../../core/determinism/thread-state.ts';
import { CostError } from '../../../core/errors/cost-error.ts';
import type { TestListeners } from '../../../core/function-test/run/task.ts';
import { Redactor } from '../../../core/secrets/redactor.ts';
import { projectsHaveChanged } from '../../node/files/project-folders.ts';
import { forgetSecrets, secretsRead } from '../shell/read-secrets.ts';
import { declaredIn, mayShareStartup, runInVirtualTime } from '../virtual-time/run-in-virtual-time.ts';
import { flushBeforeMessages } from './conversation.ts';
import {
  errorResponse,
  type ParentMessage,
  type Request,
  type ResultOf,
  type RunSpecRequest,
  type RunTestRequest,
  type SpecResult,
  STOP_FILE,
  type WorkerMessage,
} from './protocol.ts';
import { stopAtFailedAssertion, watchProcess, whileBusy } from './watch-process.ts';

/** The number of events that are sent in one message. */
const BATCH_SIZE = 500;

/** A slow run sends a smaller batch after this many ms, so that its progress shows. */
const BATCH_TIME = 1_000;

/** The time between two checks for the stop file, in ms. */
const STOP_INTERVAL = 50;

// Fix the umask, because programs can see the permissions of the files that this process creates for them.
process.umask(0o022);
watchProcess();
stopAtFailedAssertion();
watchStopFile();
// This process has already opened that directory. The programs under test must not depend on it.
delete process.env.NODE_COMPILE_CACHE;

const sendRaw = process.send!.bind(process);
const send = (message: WorkerMessage) => void sendRaw(message);
process.on('message', (message: ParentMessage) => {
  if (message.type === 'reply' || message.type === 'stop') return;
  forgetSecrets();
  const respond = async () => {
    const result = await handle(message);
    // With NODE_COMPILE_CACHE, Node writes its cache at the exit, but a worker ends by SIGKILL.
    flushCompileCache();
    send({ type: 'result', result, memory: process.memoryUsage.rss() });
  };
  whileBusy(respond).catch((error) => send(new Redactor(secretsRead()).redact(errorResponse(error))));
});

/** Makes every simulation end with its history so far once the stop file exists. */
function watchStopFile(): void {
  const file = process.env[STOP_FILE]!;
  delete process.env[STOP_FILE];
  let nextCheck = 0;
  THREAD.onProgress = wrapAsHostCode(() => {
    if (performance.now() < nextCheck) return;
    if (existsSync(file)) throw new CostError();
    nextCheck = performance.now() + STOP_INTERVAL;
  });
}

async function handle(request: Request): Promise<ResultOf> {
  beginMeasuring('measurement' in request ? request.measurement : undefined);
  if (request.type === 'isOutdated') return projectsHaveChanged();
  if (request.type === 'listTests') return declaredIn(request.file, request.variables);
  if (request.type === 'mayShareStartup') return mayShareStartup(request.task);
  if (request.type === 'repeat') throw new Error(`unsupported request: ${request.type}`);
  const events = inBatches((batch) => send({ type: 'events', events: batch }));
  const happenings = inBatches((batch) => send({ type: 'happenings', happenings: batch }));
  flushBeforeMessages(events.flush);
  const result = await run(request, {
    onEvent: wrapAsHostCode(events.add),
    onHappening: request.happenings ? wrapAsHostCode(happenings.add) : undefined,
    halt: request.halt,
    onRestart() {
      events.flush();
      send({ type: 'restarted' });
    },
  });
  events.flush();
  happenings.flush();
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

/** A module that runs a function test with snapshots. */
interface TrialPerformer {
  performTrial(task: RunTestRequest['task'], listeners: TestListeners): Promise<ResultOf<RunTestRequest>>;
}

/** A module that runs specs. */
interface SpecPerformer {
  perform(request: RunSpecRequest, listeners: TestListeners): Promise<SpecResult>;
}

function inBatches(sendBatch: (items: never[]) => void) {
  let items: unknown[] = [];
  let sentAt = performance.now();
  const flush = () => {
    const secrets = secretsRead();
    if (Object.keys(secrets).length > 0) send({ type: 'secrets', secrets });
    sendBatch(items as never[]);
    items = [];
    sentAt = performance.now();
  };
  const add = (item: unknown): void => {
    if (items.push(item) === BATCH_SIZE || performance.now() - sentAt > BATCH_TIME) flush();
  };
  return { add, flush };
}
