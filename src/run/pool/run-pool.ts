import { setMaxListeners } from 'node:events';
import { createRequire } from 'node:module';
import { availableParallelism } from 'node:os';
import { fileURLToPath } from 'node:url';
import { deserialize } from 'node:v8';
import type { Piscina } from 'piscina';
import { HitCollector } from '../../core/code-coverage/hit-collector.ts';
import { requestedMeasurement } from '../../core/code-coverage/measurement.ts';
import { errorMessage } from '../../core/controller/settle.ts';
import { InvariantError } from '../../core/faults/invariant.ts';
import { memoryAdvice } from '../../core/runtime/memory-advice.ts';
import { printNotice } from '../../core/runtime/notice.ts';
import { isFunctionTest, type TestSpec } from '../../core/spec/test-spec.ts';
import { counted } from '../../core/text/counts.ts';
import {
  describeBusy,
  describeHang,
  type Hang,
  type Stall,
  stallReporter,
} from '../../core/watchdog/hang.ts';
import { watchThread } from '../../core/watchdog/hang-detector.ts';
import { locateWorkerThread } from '../../core/watchdog/thread-location.ts';
import { isSimulated } from '../../core/world/world.ts';
import { ProgressMeter, type RunProgress } from './run-progress.ts';
import {
  type CrashedRun,
  HEARTBEAT,
  isAborted,
  isBroken,
  isInvalid,
  isPast,
  JUDGING,
  newSharedCounters,
  PROGRESS,
  RUNS_DONE,
  type RunResult,
  type RunTask,
  type SeedRuns,
  STALLED,
  STOP,
  STOP_LEVELS,
  type StopLevel,
  THREAD_NUMBER,
  WORKER_ID,
} from './run-task.ts';
import { Semaphore } from './semaphore.ts';

const WORKER = new URL('./run-seeds.js', import.meta.url);
const POOL_THREAD = fileURLToPath(new URL('./pool-thread.cjs', import.meta.url));

/**
 * Maximum runs per worker task: enough to amortize the messaging, and few enough to balance the load. It is also the number of
 * seeds that share a slow startup.
 */
const MAX_RUNS_PER_TASK = 16;

/** Maximum number of concurrent runs that this thread can record while child processes perform them. */
const MAX_LOCAL_RUNS = 8;

/** How long active runs get to finish after the pool is stopped, in ms. */
const GRACE = 2_000;

/** The grace period for runs that must also stop and remove real servers, in ms. */
export const REAL_GRACE = 20_000;

/** Performs a spec with its own seed. By default the run is not stored, and returns its history if it does not pass. */
export type RunOne = (spec: TestSpec, options?: Partial<SeedRuns>) => Promise<RunResult>;

export interface RunPoolOptions {
  /** Number of worker threads. Default: the number of cores. */
  readonly threads?: number;
  /** CPU time that a run may use without progress before it counts as hung, in ms. */
  readonly cpuTimeLimit?: number;
  /** How long active runs get to finish after the pool is stopped, in ms. */
  readonly grace?: number;
  /** The module whose `runSeeds` performs the runs. Default: `run-seeds.ts`. */
  readonly worker?: URL;
  /** Whether runs of servers use this thread's worker processes, so that they share those processes' snapshots. */
  readonly usesOwnWorkers?: boolean;
}

/**
 * A pool of worker threads that perform runs. A run that throws, hangs or runs out of memory does not affect other runs.
 *
 * A failed internal assertion stops all runs, and all calls reject with its `InvariantError`, so
 * that a search cannot mistake it for a result.
 */
export class RunPool {
  readonly threads: number;
  private readonly cpuTimeLimit: number | undefined;
  private readonly grace: number;
  private readonly worker: URL;
  private readonly usesOwnWorkers: boolean;
  private piscina: Piscina<RunTask, Uint8Array[]> | undefined;
  private readonly slots: Semaphore;
  private readonly activeTasks = new Map<RunTask['signs'], ProgressMeter>();
  private finished = 0;
  private readonly stopper = new AbortController();
  /** Aborts when the pool is stopped. */
  readonly signal: AbortSignal = this.stopper.signal;
  private collector: HitCollector | undefined;
  private stopsAtFailure = false;
  private invariantError: InvariantError | undefined;

  constructor({
    threads = availableParallelism(),
    cpuTimeLimit,
    grace = GRACE,
    worker = WORKER,
    usesOwnWorkers = false,
  }: RunPoolOptions = {}) {
    this.threads = threads;
    this.cpuTimeLimit = cpuTimeLimit;
    this.grace = grace;
    this.worker = worker;
    this.usesOwnWorkers = usesOwnWorkers;
    this.slots = new Semaphore(threads);
    setMaxListeners(0, this.signal);
  }

  /** Measures code coverage. Its runs share what has run, until the pool is closed. */
  get hits(): HitCollector {
    return (this.collector ??= new HitCollector());
  }

  /** Number of finished runs. */
  get runsDone(): number {
    let done = this.finished;
    for (const signs of this.activeTasks.keys()) done += Atomics.load(signs, RUNS_DONE);
    return done;
  }

  /** The longest CPU time for which an active run has made no progress, in ms. */
  get longestStall(): number {
    return Math.max(0, ...[...this.activeTasks.keys()].map((signs) => Atomics.load(signs, STALLED)));
  }

  /** The runs that have begun, the oldest first. */
  get activeRuns(): RunProgress[] {
    return [...this.activeTasks]
      .map(([signs, { progress }]) => ({ ...progress, stalled: Atomics.load(signs, STALLED) }))
      .filter(({ phase }) => phase !== 'waiting')
      .sort((a, b) => b.elapsed - a.elapsed);
  }

  /**
   * Distributes runs over the threads, and returns their results in seed order (fewer if the pool is stopped). The seeds are
   * split into `tasks` chunks, or more if there are many seeds.
   */
  async run(runs: SeedRuns, tasks = 2 * this.threads): Promise<RunResult[]> {
    const share = Math.min(MAX_RUNS_PER_TASK, Math.ceil(runs.seeds.length / tasks));
    // With `untilInvalid`, run the seeds in sequence, so that none runs after the first violation.
    const size = runs.untilInvalid ? runs.seeds.length : share;
    const lastSeed = runs.seeds.at(-1);
    const results = await Promise.all(
      chunksOf(runs.seeds, size).map((seeds) => this.runInOneThread({ ...runs, seeds, lastSeed })),
    );
    return results.flat();
  }

  /** Makes the first violation stop all other runs. */
  stopAtFailure(): void {
    this.stopsAtFailure = true;
  }

  /**
   * Stops the pool. Active runs get a grace period, after which their threads are terminated. At the level `finish`, a run
   * that is being checked or repeated first reaches its verdict, and any other run in virtual time is checked as far as it
   * got, so that the end of a budget hides no failure.
   */
  async stop(level: StopLevel = 'abort'): Promise<void> {
    this.requestStop(level);
    let deadline = Date.now() + this.grace;
    while (this.activeTasks.size > 0) {
      if (!this.activeTasks.keys().every(isAborted)) deadline = Date.now() + this.grace;
      if (Date.now() >= deadline) break;
      await new Promise((resolve) => setTimeout(resolve, 20));
    }
    await this.piscina?.destroy();
  }

  /** Terminates the threads at once. Active runs return as stopped. */
  async close(): Promise<void> {
    this.requestStop();
    await this.piscina?.destroy();
    this.collector?.[Symbol.dispose]();
    // Rethrow here too, because a search may have discarded the run whose assertion failed.
    if (this.invariantError !== undefined) throw this.invariantError;
  }

  private requestStop(level: StopLevel = 'abort'): void {
    this.stopper.abort();
    for (const signs of this.activeTasks.keys())
      Atomics.store(signs, STOP, Math.max(Atomics.load(signs, STOP), STOP_LEVELS[level]));
  }

  /** Returns the thread pool. It starts lazily, so that a command that fails before its first run has no threads to terminate. */
  private workers(): Piscina<RunTask, Uint8Array[]> {
    // Load Piscina lazily, because function tests do not need it.
    const piscina = createRequire(import.meta.url)('piscina') as typeof import('piscina');
    this.piscina ??= new piscina.Piscina({
      filename: POOL_THREAD,
      workerData: { module: this.worker.href },
      maxThreads: this.threads,
      // Keep idle threads, because starting a thread costs more than many runs.
      idleTimeout: Number.POSITIVE_INFINITY,
    });
    return this.piscina;
  }

  /**
   * Performs runs in one thread. If the thread dies, each seed is retried as a separate task to isolate the cause. If a
   * run's thread dies during judging, the run is retried with its checkers in a separate thread.
   */
  runInOneThread(runs: SeedRuns): Promise<RunResult[]> {
    return this.slots.run(() => this.runInSlot(runs));
  }

  readonly runOne: RunOne = (spec, options) => this.withWorker((run) => run(spec, options));

  /** Reserves the core of one worker while `work` runs. Its own runs must use `run`, which does not wait again. */
  withWorker<T>(work: (run: RunOne) => Promise<T>): Promise<T> {
    const run: RunOne = async (spec, options) => {
      const [result] = await this.runInSlot({
        store: '',
        keep: 'brought',
        ...options,
        spec,
        seeds: [spec.seed],
      });
      return result ?? { state: 'stopped', seed: spec.seed, run: undefined };
    };
    return this.slots.run(() => work(run));
  }

  private async runInSlot(runs: SeedRuns): Promise<RunResult[]> {
    const results = await this.attempt(runs);
    if (this.invariantError === undefined) return results;
    await this.stop();
    throw this.invariantError;
  }

  private async attempt(runs: SeedRuns, apart = false): Promise<RunResult[]> {
    if (this.signal.aborted) return [];
    const signs = newSharedCounters();
    const meter = new ProgressMeter();
    this.activeTasks.set(signs, meter);
    const watch = this.watch(signs);
    try {
      const untilInvalid = runs.untilInvalid || this.stopsAtFailure;
      const serialized = await this.perform(
        { ...runs, untilInvalid, apart, signs, meter: meter.slots, measurement: requestedMeasurement() },
        watch.signal,
      );
      // Deserialize explicitly, because a message port silently drops messages that it cannot deserialize.
      const results = serialized.map((bytes): RunResult => deserialize(bytes));
      const broken = results.find(isBroken);
      if (broken !== undefined) this.invariantError ??= new InvariantError(broken.error);
      // A search decides for itself whether its runs fail the test.
      const isFailure = !runs.isTrial && runs.unconfirmed === undefined && results.some(isInvalid);
      if (broken !== undefined || (this.stopsAtFailure && isFailure)) this.requestStop();
      if (isCutShort(results, runs) && !this.signal.aborted && !isPast(runs.deadline))
        throw new Error(`${results.length} results were returned for ${counted(runs.seeds.length, 'run')}`);
      this.finished += results.length;
      return results;
    } catch (error) {
      if (isAborted(signs)) return terminated(runs, signs, watch.stall);
      // A stopped pool retries nothing, so a concluding run whose thread dies is a crash at once.
      if (runs.seeds.length === 1 || this.signal.aborted) {
        const wasJudging = Atomics.load(signs, JUDGING) !== 0;
        if (wasJudging && !apart && !this.signal.aborted) return this.attempt(runs, true);
        this.finished++;
        const failure = watch.hang ?? causeOfDeath(error, { ...runs, signs });
        return [
          {
            state: 'crashed',
            seed: runs.seeds[Atomics.load(signs, RUNS_DONE)] ?? runs.seeds[0]!,
            ...failure,
            run: undefined,
            ...(watch.hang && { isHang: true }),
          },
        ];
      }
    } finally {
      watch.end();
      this.activeTasks.delete(signs);
    }
    const retried: RunResult[] = [];
    for (const seed of runs.seeds) retried.push(...(await this.attempt({ ...runs, seeds: [seed] })));
    return retried;
  }

  /**
   * Performs a task, usually in a worker thread. Function tests run in child processes that belong to the thread that
   * started them, so this thread drives them directly. That needs no worker thread, and reuses the process that listed the
   * tests.
   */
  private async perform(task: RunTask, signal: AbortSignal): Promise<Uint8Array[]> {
    const runsInChildProcess =
      this.usesOwnWorkers || (isFunctionTest(task.spec) && isSimulated(task.spec.world));
    if (!runsInChildProcess || this.threads > MAX_LOCAL_RUNS) return this.workers().run(task, { signal });
    const { runSeeds } = (await import(this.worker.href)) as typeof import('./run-seeds.ts');
    return runSeeds(task);
  }

  /** Watches a task, and aborts it if it hangs. Time spent waiting for a free thread does not count. */
  private watch(signs: RunTask['signs']): Watch {
    const controller = new AbortController();
    const progress = () => Atomics.load(signs, HEARTBEAT) + Atomics.load(signs, PROGRESS);
    const watch: Watch = { signal: controller.signal, hang: undefined, stall: undefined, end: () => {} };
    watch.end = watchThread(
      {
        threadId: () => Atomics.load(signs, THREAD_NUMBER),
        progress: () => (progress() === 0 ? null : progress()),
        isChecking: () => Atomics.load(signs, JUDGING) !== 0,
        onBusy: async () =>
          printNotice(describeBusy(await locateWorkerThread(Atomics.load(signs, WORKER_ID)))),
        onStall: stallReporter(
          () => locateWorkerThread(Atomics.load(signs, WORKER_ID)),
          (stall) => {
            watch.stall = stall ?? undefined;
            Atomics.store(signs, STALLED, stall?.cpuTime ?? 0);
          },
        ),
        cpuTimeLimit: this.cpuTimeLimit,
      },
      async (how) => {
        watch.hang = describeHang(how, await locateWorkerThread(Atomics.load(signs, WORKER_ID)));
        controller.abort();
      },
    );
    return watch;
  }
}

/** The hang watchdog of a task. */
interface Watch {
  readonly signal: AbortSignal;
  /** Why the task was aborted, if it was. */
  hang: Hang | undefined;
  /** Set while the task computes without progress. */
  stall: Stall | undefined;
  end(): void;
}

/** Returns the runs that had begun when a stop terminated their thread. The results of the finished runs are lost with it. */
function terminated({ seeds }: SeedRuns, signs: RunTask['signs'], stall: Stall | undefined): RunResult[] {
  if (Atomics.load(signs, HEARTBEAT) === 0) return [];
  const current = Atomics.load(signs, RUNS_DONE);
  return seeds
    .slice(0, current + 1)
    .map((seed, i) => ({ state: 'stopped', seed, run: undefined, ...(i === current && stall && { stall }) }));
}

/** Returns the error and the blame for a single run whose thread died. */
function causeOfDeath(
  error: unknown,
  { spec, signs }: Pick<RunTask, 'spec' | 'signs'>,
): Pick<CrashedRun, 'error' | 'blame'> {
  if ((error as NodeJS.ErrnoException | null)?.code !== 'ERR_WORKER_OUT_OF_MEMORY')
    return { error: `the worker thread ended: ${errorMessage(error)}`, blame: 'momus' };
  // In the simulator, the heartbeat counts 1 for the start of the run and 1 for each event.
  const after = isSimulated(spec.world)
    ? ` after ${counted(Atomics.load(signs, HEARTBEAT) - 1, 'event')},`
    : '';
  return {
    error: `out of memory${after} before the run finished; ${memoryAdvice()}`,
    blame: 'machine',
  };
}

/** Whether results are missing although no violation ended the batch. */
function isCutShort(results: readonly RunResult[], { seeds, untilInvalid }: SeedRuns): boolean {
  if (results.length === seeds.length) return false;
  return !(untilInvalid && isInvalid(results.at(-1)));
}

function chunksOf<T>(items: readonly T[], size: number): T[][] {
  const chunks: T[][] = [];
  for (let i = 0; i < items.length; i += size) chunks.push(items.slice(i, i + size));
  return chunks;
}
