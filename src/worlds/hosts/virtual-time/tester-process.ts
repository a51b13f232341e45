import { failureByExitCode, uncaughtIn } from '../../../core/function-test/run/failure.ts';
import type { TestRun } from '../../../core/function-test/run/test-run.ts';
import type { Backend } from '../../../core/function-test/tools/backend.ts';
import { defaultTimeLimit } from '../../../core/world/function-tests.ts';
import { formatDuration } from '../../../core/world/nanos.ts';
import { pendingWorkOf } from '../../node/process/pending-work.ts';
import type { Process } from '../../node/process/process.ts';
import type { ProcessEnd } from '../../node/process/process-end.ts';
import type { Simulation } from '../../sim/simulation.ts';
import { provideTestModules, type TestFile } from './provide-modules.ts';
import type { Startup } from './startup.ts';
import { StuckTest } from './stuck-test.ts';

/** The simulated process that loads the test file and runs the test's function. */
export class TesterProcess {
  /** Set once the process has started. */
  process!: Process;
  testFile!: TestFile;
  /** Whether the test accepts that the emulated database runs transactions serially. */
  allowsSerialTransactions = false;
  private readonly run: TestRun;
  private readonly sim: Simulation;
  private readonly stuck: StuckTest;
  private readonly startup: Startup | undefined;
  /** Keeps the process alive until the test is over. */
  private readonly keepAlive = { keepsAlive: true, abandon() {} };

  constructor(run: TestRun, sim: Simulation, startup: Startup | undefined) {
    this.startup = startup;
    this.run = run;
    this.sim = sim;
    this.stuck = new StuckTest(sim, (failure) => run.trialProgress.isSuspended || run.end(failure));
  }

  /** Whether the test was ended because it could not finish. */
  get wasStuck(): boolean {
    return this.stuck.isEnded;
  }

  /** Whether the process runs a server, such as the application under test or a mock. */
  get isListening(): boolean {
    return [...this.process.handles].some(({ isListening }) => isListening);
  }

  /** Schedules the end of the test at its time limit. */
  limitTime(): void {
    const { timeLimit = defaultTimeLimit('sim') } = this.run.task;
    const tooLong = `the test has not ended after ${formatDuration(timeLimit)} of virtual time`;
    this.sim.at(timeLimit, () => this.stuck.endAfterWatching(this.process, tooLong));
  }

  /** Connects the process to the run. Call this before the process loads the test file. */
  attach(process: Process, backend: Backend): void {
    this.process = process;
    process.handles.add(this.keepAlive);
    this.startup?.watchRandomness(process);
    provideTestModules(process, backend, this.run.task.file, this.run.ledger.lastFault, (testFile) => {
      this.testFile = testFile;
    });
  }

  /** Calls the test's function. With `recordsAwaits`, the source line of each `await` is recorded from the start, not only after a timeout. */
  callTest(recordsAwaits: boolean): void {
    const { testFile, process, run, stuck } = this;
    const { file, test, parameters = {} } = run.task;
    if (recordsAwaits) stuck.watch(process);
    stuck.endWhenIdle(process, this.keepAlive);
    const declared = testFile.declared.find(({ name }) => name === test);
    if (declared === undefined) throw new Error(`${file} has no test "${test}"`);
    run.ledger.permitted = declared.mayEnd ?? [];
    this.allowsSerialTransactions = declared.serialTransactions === true;
    process.enter(() => {
      this.startup?.watchWaits(process, () => this.pendingWork());
      testFile.run(declared, parameters, (thrown) => {
        // A trial has taken over, so the test may have timed out or seen another state.
        if (run.trialProgress.isSuspended) return;
        if (thrown) run.fail(thrown.error);
        else run.returned(stuck.timeoutFailure ?? failureByExitCode(process.realm.process.exitCode));
      });
    });
  }

  pendingWork(): readonly string[] {
    return pendingWorkOf(this.process, this.keepAlive);
  }

  /** Fails the test because its process has ended: by `process.exit`, by an uncaught error, or because the file cannot be loaded. */
  onEnd({ code, error, how, on }: ProcessEnd): void {
    const { run } = this;
    if (on === undefined)
      run.fail(error ?? new Error(`the test ended its own process with exit code ${code}`));
    else run.fail(error, uncaughtIn(run.task.file, how, on));
  }
}
