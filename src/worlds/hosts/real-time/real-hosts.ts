import { dirname, resolve } from 'node:path';
import { promiseHooks } from 'node:v8';
import { errorMessage } from '../../../core/controller/settle.ts';
import { UsageError } from '../../../core/errors/usage-error.ts';
import type { NodeId } from '../../../core/faults/fault.ts';
import {
  type MessageRecorder,
  messageRecorder,
} from '../../../core/function-test/program-messages/message-recorder.ts';
import { AwaitedLines } from '../../../core/function-test/run/awaited-lines.ts';
import { failureByExitCode, type TestFailure, uncaughtIn } from '../../../core/function-test/run/failure.ts';
import type { Caller, Hosts, ProgramToStart } from '../../../core/function-test/run/hosts.ts';
import type { TestRun } from '../../../core/function-test/run/test-run.ts';
import { TESTER } from '../../../core/function-test/run/tester.ts';
import { type LoadedTest, runTest } from '../../../core/function-test/test-file/declared-tests.ts';
import { mayHaveHiddenChecks } from '../../../core/function-test/test-file/hidden-checks.ts';
import type { Done } from '../../../core/function-test/tools/backend.ts';
import * as connections from '../../../core/function-test/tools/connections.ts';
import { createTools } from '../../../core/function-test/tools/create-tools.ts';
import type { LastOutput } from '../../../core/spec/outcome.ts';
import type { TestSpec } from '../../../core/spec/test-spec.ts';
import { type CommandEnd, failedToStart } from '../../../core/world/command-end.ts';
import { defaultTimeLimit } from '../../../core/world/function-tests.ts';
import { formatDuration, MILLISECOND, type Nanos, SECOND } from '../../../core/world/nanos.ts';
import type { Cancel, World } from '../../../core/world/world.ts';
import { aborted, RealTimers } from '../../servers/real-time.ts';
import { ChildrenOfTest } from './children-of-test.ts';
import { connectByHostNames } from './connections.ts';
import { currentRun } from './current-run.ts';
import type { HostProvider, HostsListener, OpenProvider } from './host-provider.ts';
import { inOrder } from './in-order.ts';
import { TestWork } from './test-work.ts';
import { Visits } from './visits.ts';

/** The interval at which programs' messages are polled when nothing else happens. */
const RECEIVE_INTERVAL: Nanos = 100 * MILLISECOND;

/** How long a timed-out test keeps running, so that Momus can find the line at which it waits. */
const WATCH_DURATION: Nanos = 5 * SECOND;

/** Node's own `setImmediate`, captured before a test can replace it with a fake timer, because ending a run depends on it. */
const { setImmediate } = globalThis;

export interface RealHostsOptions {
  readonly test: LoadedTest;
  readonly open: OpenProvider;
  /** Aborts the run. */
  readonly signal: AbortSignal;
  /** Whether this process runs only this test, so that its exit code counts for the test. */
  readonly ownsProcess?: boolean;
}

/** Hosts in real time. The test's function runs in this process. */
export class RealHosts implements Hosts {
  private readonly run: TestRun;
  private readonly options: RealHostsOptions;
  private provider!: HostProvider;
  private readonly visits = new Visits();
  private readonly timers = new RealTimers();
  private readonly recorder: MessageRecorder;
  private readonly work = new TestWork((error, how) =>
    this.run.fail(error, uncaughtIn(this.run.task.file, how)),
  );
  /** Receives the messages of the test's own child processes and threads. */
  private children: ChildrenOfTest | undefined;
  /** The send time of the message being recorded, or null. */
  private sentAt: Nanos | null = null;
  /** The time of the last event. */
  private lastEventTime: Nanos = 0;
  private isOver = false;
  /** The failure of a test that has timed out. It applies even if the test returns during `WATCH_DURATION`. */
  private timeoutFailure: TestFailure | undefined;
  /** A usage error or missing capability that prevents the run. */
  private usageError: UsageError | undefined;
  /** Removes the promise hook that records at which lines the test waits. */
  private removePromiseHook = () => {};

  constructor(run: TestRun, options: RealHostsOptions) {
    this.run = run;
    this.options = options;
    this.recorder = messageRecorder(run.recording, run.ledger);
    run.ledger.permitted = options.test.mayEnd ?? [];
  }

  get names(): readonly NodeId[] {
    return this.provider.names;
  }

  /**
   * Returns the time for the next event. It never decreases, although a message can arrive after a later event of the
   * test.
   */
  now(): Nanos {
    this.lastEventTime = Math.max(this.lastEventTime, this.sentAt ?? this.provider.now());
    return this.lastEventTime;
  }

  after(delay: Nanos, wake: () => void): Cancel {
    if (delay > 0) return this.timers.after(delay, wake);
    const immediate = setImmediate(wake);
    return () => clearImmediate(immediate);
  }

  add(name: NodeId): void {
    this.provider.add(name);
  }

  addressOf(host: NodeId): string {
    return this.provider.addressOf(host);
  }

  setRoot(host: NodeId): string {
    return `${host} can have a root of its own in virtual time only, and this test runs in real time`;
  }

  isUsed(host: NodeId): boolean {
    return this.provider.isUsed(host) || this.visits.were(host);
  }

  outputOf(host: NodeId): string {
    return this.provider.outputOf(host);
  }

  lastLines(): LastOutput {
    return this.provider.lastLines();
  }

  stillReady(host: NodeId, done: Done): void {
    const { provider } = this;
    callBack(provider.stillReady?.(host) ?? provider.ready(host), done);
  }

  images(): TestSpec['images'] {
    return this.provider.images?.();
  }

  start(host: NodeId, program: ProgramToStart, done: Done): void {
    callBack(this.provider.start(host, program), done);
  }

  execute(host: NodeId, program: ProgramToStart, done: (end: CommandEnd) => void): void {
    const { provider } = this;
    const ended = provider.execute?.(host, program);
    if (ended === undefined)
      done(
        failedToStart(
          `run('${program.file}') needs hosts that Momus makes; the ${provider.kind} world has none`,
        ),
      );
    else ended.then(done, (error) => done(failedToStart(errorMessage(error))));
  }

  ready(host: NodeId, done: Done): void {
    callBack(this.provider.ready(host), done);
  }

  readonly compose: Hosts['compose'] = (files, options, done) => {
    const { provider, run } = this;
    const paths = files.map((file) => resolve(dirname(run.task.file), file));
    const composed = provider.compose?.(paths, options, run.task.images);
    if (composed === undefined) done(`compose() needs the linux world, not the ${provider.kind} world`, []);
    else
      composed.then(
        (services) => done(null, services),
        (error) => {
          // A usage error is not the services' fault, so it cancels the run instead of failing the test.
          if (!(error instanceof UsageError)) return done(errorMessage(error), []);
          this.usageError = error;
          run.end();
        },
      );
  };

  /**
   * Records the messages that programs have sent. It runs before each event of the test itself, which keeps the history
   * in order.
   */
  receiveMessages(): void {
    if (this.isOver || this.sentAt !== null) return;
    for (const { program, at, message } of inOrder(this.provider.messages(), this.recorder)) {
      this.sentAt = at;
      this.recorder.message(program, program.host, message);
    }
    this.sentAt = this.provider.now();
    for (const line of this.children?.take() ?? [])
      this.recorder.line(this.children!, 'a child process', TESTER, line);
    this.sentAt = null;
  }

  asWorld(): World {
    const { provider, timers, run } = this;
    /** Fails the test if a fault cannot be injected, since the test would otherwise pass without that fault. */
    const failOnError = async <T>(effect: Promise<T>): Promise<T> => {
      effect.catch((error) => run.fail(error));
      return effect;
    };
    return {
      kind: provider.kind,
      nodes: provider.victims,
      can: (fault) => provider.can(fault),
      canShape: (policy) => provider.canShape?.(policy) ?? true,
      now: () => provider.now(),
      after: (delay, wake) => timers.after(delay, wake),
      client() {
        throw new Error('a function test has its own clients');
      },
      primaries: () => [],
      inject: (fault) => failOnError(provider.inject(fault)),
      healAll: () => failOnError(provider.healAll()),
      start: async () => {},
      stop: async () => ({ counts: {} }),
      run: (body) => body(),
    };
  }

  async play(ended: Promise<void>): Promise<void> {
    const { run, timers, visits } = this;
    const { test, open, signal, ownsProcess = false } = this.options;
    const { timeLimit, parameters = {} } = run.task;
    const provider = await open(this.listener(), run.random.fork('world'));
    this.provider = provider;
    provider.add(TESTER);
    this.children = new ChildrenOfTest();
    const backend = TestWork.untracked(run.backendFor(this.caller()));
    const tools = createTools(backend, connections);
    connectByHostNames();
    this.pollMessages();
    const limit = timeLimit ?? defaultTimeLimit(provider.kind);
    timers.after(limit, () => this.endAfterTimeout(`the test has not ended after ${formatDuration(limit)}`));
    aborted(signal).catch((error) => run.fail(error));
    const current = {
      tools,
      placeOf: (name: string) => provider.placeOf(name),
      here: () => visits.here(),
    };
    run.ledger.lastFault.mayHaveHiddenChecks = () =>
      mayHaveHiddenChecks({ file: run.task.file, text: test.text, others: [], reportsAssertions: false });
    const call = () =>
      runTest(test, tools, backend, parameters, (thrown) =>
        TestWork.outside(() =>
          thrown
            ? run.fail(thrown.error)
            : run.returned(
                this.timeoutFailure ?? (ownsProcess ? failureByExitCode(process.exitCode) : undefined),
              ),
        ),
      );
    currentRun.run(current, () => this.work.run(call, !ownsProcess));
    await ended;
    if (this.usageError !== undefined) throw this.usageError;
  }

  /** Ends a test that has timed out, after watching it for a while to find the line at which it waits. */
  private endAfterTimeout(error: string): void {
    this.timeoutFailure = { error, code: 'test-timeout', at: null, stack: [] };
    const lines = new AwaitedLines();
    const unhook = promiseHooks.onInit(() => lines.add(new Error()));
    this.removePromiseHook = () => unhook();
    this.timers.after(WATCH_DURATION, () => {
      const { at = null, stack = [] } = lines.last() ?? {};
      this.run.end({
        error: `${error}: it waits for something that never comes`,
        code: 'test-timeout',
        at,
        stack,
      });
    });
  }

  pendingWork(): readonly string[] {
    return this.work.pending;
  }

  async stop(): Promise<Readonly<Record<string, number>>> {
    if (this.provider === undefined) return {};
    this.removePromiseHook();
    this.receiveMessages();
    this.isOver = true;
    this.work.close();
    this.children?.close();
    this.timers.close();
    return this.provider.stop();
  }

  private pollMessages(): void {
    this.receiveMessages();
    if (!this.isOver) this.timers.after(RECEIVE_INTERVAL, () => this.pollMessages());
  }

  private listener(): HostsListener {
    const { run, visits } = this;
    const { recording } = run;
    return {
      onKilled: (host) => {
        recording.lose(host, host, 'killed');
        visits.kill(host);
      },
      onLines: () => this.receiveMessages(),
      onProgramOver: (program, why) => {
        this.receiveMessages();
        this.recorder.end(program);
        recording.lose(program, program.host, why);
      },
      observe: (observation) => recording.observe(observation),
      fail: (error) => run.fail(error),
    };
  }

  private caller(): Caller {
    const { provider, visits } = this;
    return {
      host: TESTER,
      program: this,
      isAlive: () => true,
      setHostResolver: (where) => visits.setHostResolver(where),
      visit: (host, killed) => visits.begin(host, killed),
      entering: (done) => {
        this.work.calls++;
        return (error) => {
          this.work.calls--;
          done(error);
        };
      },
      inject(fault, begin, done) {
        const end = begin();
        provider.inject(fault).then(
          (effect) => {
            end(effect);
            done(null);
          },
          (error) => {
            end(errorMessage(error));
            done(errorMessage(error));
          },
        );
      },
    };
  }
}

/** Reports the outcome of a promise to a `Done` callback. */
function callBack(promise: Promise<unknown>, done: Done): void {
  promise.then(
    () => done(null),
    (error) => done(errorMessage(error)),
  );
}
