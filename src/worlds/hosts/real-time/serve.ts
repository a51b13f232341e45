// The process in which a test runs in real time: an ordinary one, with the test's file as it is.
import type { Op } from '../../../../histories/op.ts';
import { EVENTS, THREAD } from '../../../core/determinism/thread-state.ts';
import { UsageError } from '../../../core/errors/usage-error.ts';
import { failureOf, mistakeIn, uncaughtIn } from '../../../core/function-test/run/failure.ts';
import { Outputs } from '../../../core/function-test/run/outputs.ts';
import { TestRun } from '../../../core/function-test/run/test-run.ts';
import { TESTER } from '../../../core/function-test/run/tester.ts';
import type { Declared } from '../../../core/function-test/test-file/declared-tests.ts';
import { StartedPrograms } from '../installed-programs/started-programs.ts';
import { recordEnvironment } from '../shell/real-environment.ts';
import { answering, failedBy, watchProcess } from '../worker-process/answering.ts';
import type { Answer, News } from '../worker-process/messages.ts';
import { loadTests } from './load-tests.ts';
import type { RealQuestion } from './messages.ts';
import { providerFor } from './providers.ts';
import { RealHosts } from './real-hosts.ts';

/** Time to undo all faults once the parent process is gone, ms; a test may loop for ever. */
const GRACE = 20_000;

/** Time between two signs that this thread is not stuck, ms. */
const TURN = 500;

watchProcess(GRACE);
// A test that waits in real time has not hung.
setInterval(() => void THREAD.signs[EVENTS]!++, TURN);

const stopping = new AbortController();
/** Set once there may be faults to undo. */
let isRunning = false;
/** The file of the test. */
let file = '';
const began = performance.now();
const printed = new Outputs();
const failures: Parameters<TestRun['fail']>[] = [];
let fail: TestRun['fail'] = (...failure) => void failures.push(failure);

const send = process.send!.bind(process);
const report = (news: News) => void (process.connected && send(news));
const exit = process.exit.bind(process);

// Ctrl-C at the terminal reaches this process too, but its parent decides when it ends.
process.on('SIGINT', () => {});
process.on('disconnect', leave);
process.on('uncaughtException', (error) => fail(error, uncaughtIn(file)));
process.on('unhandledRejection', (error) => fail(error, uncaughtIn(file, 'unhandled rejection')));
process.exit = (code) => {
  const error = new Error(`the test ended its own process with exit code ${code ?? process.exitCode ?? 0}`);
  fail(error);
  throw error;
};
for (const stream of [process.stdout, process.stderr])
  stream.write = ((text: string | Uint8Array, ...rest: unknown[]) => {
    printed.add(TESTER, Buffer.from(text as string).toString(), (performance.now() - began) * 1e6);
    const done = rest.at(-1);
    if (typeof done === 'function') done();
    return true;
  }) as typeof stream.write;

process.on('message', (question: RealQuestion | 'stop') => {
  if (question === 'stop') {
    stopping.abort();
    return;
  }
  isRunning = 'run' in question;
  answering(() => answer(question))
    .catch(failedBy)
    .then((news) => (process.connected ? send(news, () => exit(0)) : exit(0)));
});

if (!process.connected) leave();

/** Ends this process when its parent is gone. */
function leave(): void {
  if (isRunning) stopping.abort();
  else exit(0);
}

async function answer(question: RealQuestion): Promise<Answer> {
  file = 'run' in question ? question.run.file : question.declaredIn;
  const shell = recordEnvironment(file, 'run' in question ? question.run.variables : undefined);
  const tests = await loadTests(file).catch((error) => {
    throw new UsageError(mistakeIn(file, failureOf(error)));
  });
  if (!('run' in question)) return { declared: tests.map(({ act, text, running, ...declared }) => declared) };
  const { run, world } = question;
  const test = tests.find(({ name }) => name === run.test) as Declared;
  const started = new StartedPrograms();
  started.add(file);
  const options = {
    test,
    open: providerFor(world, test, started),
    signal: stopping.signal,
    ownsProcess: true,
  };
  const testRun = new TestRun(
    { ...run, onEvent: (event: Op) => report({ events: [event] }) },
    (of) => new RealHosts(of, options),
    printed,
  );
  fail = (...failure) => testRun.fail(...failure);
  for (const failure of failures) fail(...failure);
  const { history: _, ...result } = await testRun.perform();
  const mistake = shell.mistake() ?? started.mistakeBehind(testRun.failure?.error);
  return { ...result, programs: started.describe(), variables: shell.toStore(), mistake };
}
