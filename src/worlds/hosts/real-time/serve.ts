// Entry point of the process that runs a test in real time. It is an ordinary Node.js process that loads the unmodified
// test file.
import { dirname } from 'node:path';
import type { Op } from '../../../../histories/op.ts';
import { EVENTS, THREAD } from '../../../core/determinism/thread-state.ts';
import { UsageError } from '../../../core/errors/usage-error.ts';
import { describeLoadFailure, failureOf, uncaughtIn } from '../../../core/function-test/run/failure.ts';
import { Outputs } from '../../../core/function-test/run/outputs.ts';
import { TestRun } from '../../../core/function-test/run/test-run.ts';
import { TESTER } from '../../../core/function-test/run/tester.ts';
import type { LoadedTest } from '../../../core/function-test/test-file/declared-tests.ts';
import { projectRootOf } from '../../../core/runtime/project-root.ts';
import { envFilesUnder } from '../../../core/secrets/env-files.ts';
import { Redactor } from '../../../core/secrets/redactor.ts';
import { StartedPrograms } from '../installed-programs/started-programs.ts';
import { secretsRead, trackEnvFiles } from '../shell/read-secrets.ts';
import { recordEnvironment } from '../shell/real-environment.ts';
import {
  errorResponse,
  type Notification,
  type ParentMessage,
  type Request,
  type Response,
  type ResultOf,
} from '../worker-process/protocol.ts';
import { watchProcess, whileBusy } from '../worker-process/watch-process.ts';
import { loadTests } from './load-tests.ts';
import { providerFor, type RealWorld } from './providers.ts';
import { RealHosts } from './real-hosts.ts';

/**
 * Time allowed for undoing all faults after the parent process has exited. The limit is needed because a test may loop
 * forever.
 */
const GRACE_MS = 20_000;

/** Interval of the heartbeat that shows that this thread is not stuck. */
const HEARTBEAT_MS = 500;

watchProcess(GRACE_MS);
// A test that is merely waiting must not count as hung.
setInterval(() => void THREAD.signs[EVENTS]!++, HEARTBEAT_MS);

const stopping = new AbortController();
/** Whether a test is running, so that there may be faults to undo before exiting. */
let isRunning = false;
/** The path of the test file. */
let file = '';
const startTime = performance.now();
const printed = new Outputs();
const earlyFailures: Parameters<TestRun['fail']>[] = [];
let fail: TestRun['fail'] = (...failure) => void earlyFailures.push(failure);

const send = process.send!.bind(process);
const notify = (notification: Notification) => void (process.connected && send(notification));
const exit = process.exit.bind(process);

// Ctrl-C at the terminal reaches this process too, but its parent decides when it ends.
process.on('SIGINT', () => {});
process.on('disconnect', onParentExit);
process.on('uncaughtException', (error) => fail(error, uncaughtIn(file)));
process.on('unhandledRejection', (error) => fail(error, uncaughtIn(file, 'unhandled rejection')));
process.exit = (code) => {
  const error = new Error(`the test ended its own process with exit code ${code ?? process.exitCode ?? 0}`);
  fail(error);
  throw error;
};
for (const stream of [process.stdout, process.stderr])
  stream.write = ((text: string | Uint8Array, ...rest: unknown[]) => {
    printed.add(TESTER, Buffer.from(text as string).toString(), (performance.now() - startTime) * 1e6);
    const done = rest.at(-1);
    if (typeof done === 'function') done();
    return true;
  }) as typeof stream.write;

process.on('message', (message: ParentMessage) => {
  if (message.type === 'stop') stopping.abort();
  if (message.type === 'stop' || message.type === 'reply') return;
  isRunning = message.type === 'runTest';
  whileBusy(() => handle(message))
    .then(
      (result): Response => ({ type: 'result', result }),
      (error) => new Redactor(secretsRead()).redact(errorResponse(error)),
    )
    .then((response) => (process.connected ? send(response, () => exit(0)) : exit(0)));
});

if (!process.connected) onParentExit();

/** Ends this process because its parent has exited. A running test first undoes its faults. */
function onParentExit(): void {
  if (isRunning) stopping.abort();
  else exit(0);
}

async function handle(request: Request): Promise<ResultOf> {
  if (request.type !== 'runTest' && request.type !== 'listTests')
    throw new Error(`unsupported request: ${request.type}`);
  const { file: testFile, variables } = request.type === 'runTest' ? request.task : request;
  file = testFile;
  const shell = recordEnvironment(file, variables);
  trackEnvFiles(() => envFilesUnder(projectRootOf(dirname(file))));
  const tests = await loadTests(file).catch((error) => {
    throw new UsageError(describeLoadFailure(file, failureOf(error)));
  });
  if (request.type === 'listTests')
    return tests.map(({ act, begin, text, running, mayEnd, ...declared }) => declared);
  notify({ type: 'secrets', secrets: secretsRead() });
  const { task } = request;
  const test = tests.find(({ name }) => name === task.test) as LoadedTest;
  const started = new StartedPrograms();
  started.add(file);
  const options = {
    test,
    open: providerFor(task.world as RealWorld, test, started),
    signal: stopping.signal,
    ownsProcess: true,
  };
  const testRun = new TestRun(
    { ...task, onEvent: (event: Op) => notify({ type: 'events', events: [event] }) },
    (run) => new RealHosts(run, options),
    printed,
  );
  fail = (...failure) => testRun.fail(...failure);
  for (const failure of earlyFailures) fail(...failure);
  const { history: _, ...result } = await testRun.perform();
  const mistake = shell.mistake() ?? started.mistakeBehind(testRun.failure?.error);
  return { ...result, programs: started.describe(), variables: shell.toStore(), mistake };
}
