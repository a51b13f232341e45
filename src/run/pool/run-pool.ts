import { createRequire } from 'node:module';
import { availableParallelism } from 'node:os';
import { fileURLToPath } from 'node:url';
import { deserialize } from 'node:v8';
import type { Piscina } from 'piscina';
import { errorMessage } from '../../core/controller/settle.ts';
import { InvariantError } from '../../core/faults/invariant.ts';
import { printNotice } from '../../core/runtime/notice.ts';
import { isFunctionTest } from '../../core/spec/test-spec.ts';
import { counted } from '../../core/text/counts.ts';
import { describeBusy, describeHang, type Hang } from '../../core/watchdog/hang.ts';
import { watchThread } from '../../core/watchdog/standstill.ts';
import { whereIsWorker } from '../../core/watchdog/where.ts';
import { isSimulated } from '../../core/world/world.ts';
import { moreMemory } from './run-in-thread.ts';
import {
  type CrashedRun,
  HEARTBEAT,
  isBroken,
  JUDGING,
  newSigns,
  PROGRESS,
  RUNS_DONE,
  type RunResult,
  type RunTask,
  type SeedRuns,
  STOP,
  THREAD_NUMBER,
  WORKER_ID,
} from './run-task.ts';
import { Semaphore } from './semaphore.ts';

const WORKER = new URL('./run-seeds.js', import.meta.url);
const POOL_THREAD = fileURLToPath(new URL('./pool-thread.cjs', import.meta.url));

/** Runs in one task of a worker: enough that its transport doesn't count, few enough to share the work well. */
const MAX_RUNS_A_TASK = 20;

/** Runs at once that this thread can record by itself, where others perform them. */
const MAX_HERE = 8;

/** Grace period of the runs under way when the user stops everything (ms). */
const GRACE = 2_000;

/** Grace period of runs whose servers must be ended and removed (ms). */
export const REAL_GRACE = 20_000;

export interface RunPoolOptions {
  /** Worker threads; default: as many as the machine has cores. */
  readonly threads?: number;
  /** Processor time that a run may use without progress before it counts as hung, ms. */
  readonly patience?: number;
  /** Grace period of runs when everything is stopped, ms. */
  readonly grace?: number;
  /** The module whose `runSeeds` performs the runs; default: the real one. */
  readonly worker?: URL;
  /** Whether this thread hands runs of servers to its own worker processes, whose snapshots they can then use. */
  readonly usesOwnWorkers?: boolean;
}

/**
 * Worker threads that perform runs. A run that throws, hangs or exhausts its memory fails only itself. A failed assertion of Momus stops
 * all runs, and `run`, `runInOneThread` and `close` reject with its `InvariantError`: no search can mistake it for a result.
 */
export class RunPool {
  readonly threads: number;
  private readonly patience: number | undefined;
  private readonly grace: number;
  private readonly worker: URL;
  private readonly usesOwnWorkers: boolean;
  private piscina: Piscina<RunTask, Uint8Array[]> | undefined;
  private readonly here: Semaphore;
  private readonly underWay = new Set<RunTask['signs']>();
  private finished = 0;
  private stopping = false;
  private bails = false;
  private broken: InvariantError | undefined;

  constructor({
    threads = availableParallelism(),
    patience,
    grace = GRACE,
    worker = WORKER,
    usesOwnWorkers = false,
  }: RunPoolOptions = {}) {
    this.threads = threads;
    this.patience = patience;
    this.grace = grace;
    this.worker = worker;
    this.usesOwnWorkers = usesOwnWorkers;
    this.here = new Semaphore(threads);
  }

  /** Number of runs of this pool that are over. */
  get runsDone(): number {
    let done = this.finished;
    for (const signs of this.underWay) done += Atomics.load(signs, RUNS_DONE);
    return done;
  }

  /**
   * Shares runs among the threads, unless they are to end at the first violation. Gives their results in the order of the seeds; fewer when
   * stopped. `tasks`: the number of parts into which few runs are divided.
   */
  async run(runs: SeedRuns, tasks = 2 * this.threads): Promise<RunResult[]> {
    const share = Math.min(MAX_RUNS_A_TASK, Math.ceil(runs.seeds.length / tasks));
    // Seeds after the first violation are not wanted.
    const size = runs.untilInvalid ? runs.seeds.length : share;
    const results = await Promise.all(
      chunksOf(runs.seeds, size).map((seeds) => this.runInOneThread({ ...runs, seeds })),
    );
    return results.flat();
  }

  /** Makes the first violation stop all other runs. */
  stopAtFailure(): void {
    this.bails = true;
  }

  /** Ends everything: runs under way are asked to stop, and their threads are ended if they don't. */
  async stop(): Promise<void> {
    this.askToStop();
    const deadline = Date.now() + this.grace;
    while (this.underWay.size > 0 && Date.now() < deadline)
      await new Promise((resolve) => setTimeout(resolve, 20));
    await this.piscina?.destroy();
  }

  /** Ends the threads; runs under way have no results. */
  async close(): Promise<void> {
    this.askToStop();
    await this.piscina?.destroy();
    // A search may have dropped the run in which it happened.
    if (this.broken !== undefined) throw this.broken;
  }

  private askToStop(): void {
    this.stopping = true;
    for (const signs of this.underWay) Atomics.store(signs, STOP, 1);
  }

  /** The threads. They start with the first run, so that a command which is refused before it has none to end. */
  private workers(): Piscina<RunTask, Uint8Array[]> {
    // Function tests need no threads, so they do not load the package.
    const piscina = createRequire(import.meta.url)('piscina') as typeof import('piscina');
    this.piscina ??= new piscina.Piscina({
      filename: POOL_THREAD,
      workerData: { module: this.worker.href },
      maxThreads: this.threads,
      // A thread that has nothing to do for a moment stays: to start one costs more than many runs.
      idleTimeout: Number.POSITIVE_INFINITY,
    });
    return this.piscina;
  }

  /**
   * Performs runs in one thread. If that thread dies, each run gets a thread of its own, which shows the run that was the cause; and if its
   * checkers were, these get another thread.
   */
  async runInOneThread(runs: SeedRuns): Promise<RunResult[]> {
    const results = await this.attempt(runs);
    if (this.broken === undefined) return results;
    await this.stop();
    throw this.broken;
  }

  private async attempt(runs: SeedRuns, apart = false): Promise<RunResult[]> {
    if (this.stopping) return [];
    const signs = newSigns();
    this.underWay.add(signs);
    const watch = this.watch(signs);
    try {
      const untilInvalid = runs.untilInvalid || this.bails;
      const serialized = await this.perform({ ...runs, untilInvalid, apart, signs }, watch.signal);
      // Deserialized here, since the port between the threads drops what it can't read without an error.
      const results = serialized.map((bytes): RunResult => deserialize(bytes));
      const broken = results.find(isBroken);
      if (broken !== undefined) this.broken ??= new InvariantError(broken.error);
      if (broken !== undefined || (this.bails && results.some(isInvalid))) this.askToStop();
      if (isCutShort(results, runs) && !this.stopping)
        throw new Error(`${results.length} results were returned for ${counted(runs.seeds.length, 'run')}`);
      this.finished += results.length;
      return results;
    } catch (error) {
      if (this.stopping) return [];
      if (runs.seeds.length === 1) {
        const wasJudging = Atomics.load(signs, JUDGING) !== 0;
        if (wasJudging && !apart) return this.attempt(runs, true);
        this.finished++;
        const died = watch.hang ?? causeOfDeath(error, { ...runs, signs });
        return [{ state: 'crashed', seed: runs.seeds[0]!, ...died, run: undefined }];
      }
    } finally {
      watch.end();
      this.underWay.delete(signs);
    }
    const alone: RunResult[] = [];
    for (const seed of runs.seeds) alone.push(...(await this.attempt({ ...runs, seeds: [seed] })));
    return alone;
  }

  /**
   * Performs a task in a thread. Tests that are functions run in processes of their own, which belong to the thread that starts them: recorded by this one
   * they need no other, and get the process that has read which tests there are.
   */
  private async perform(task: RunTask, signal: AbortSignal): Promise<Uint8Array[]> {
    const isApart = this.usesOwnWorkers || (isFunctionTest(task.spec) && isSimulated(task.spec.world));
    if (!isApart || this.threads > MAX_HERE) return this.workers().run(task, { signal });
    const { runSeeds } = (await import(this.worker.href)) as typeof import('./run-seeds.ts');
    return this.here.run(() => runSeeds(task));
  }

  /** Watches a task, and aborts it when it hangs. The time that a task waits for a thread doesn't count. */
  private watch(signs: RunTask['signs']): Watch {
    const controller = new AbortController();
    const progress = () => Atomics.load(signs, HEARTBEAT) + Atomics.load(signs, PROGRESS);
    const watch: Watch = { signal: controller.signal, hang: undefined, end: () => {} };
    watch.end = watchThread(
      {
        number: () => Atomics.load(signs, THREAD_NUMBER),
        progress: () => (progress() === 0 ? null : progress()),
        isChecking: () => Atomics.load(signs, JUDGING) !== 0,
        onBusy: async () => printNotice(describeBusy(await whereIsWorker(Atomics.load(signs, WORKER_ID)))),
        patience: this.patience,
      },
      async (how) => {
        watch.hang = describeHang(how, await whereIsWorker(Atomics.load(signs, WORKER_ID)));
        controller.abort();
      },
    );
    return watch;
  }
}

/** The watch over a task. */
interface Watch {
  readonly signal: AbortSignal;
  /** The reason why it was aborted. */
  hang: Hang | undefined;
  end(): void;
}

/** The error and the blame for a single run whose thread has died. */
function causeOfDeath(
  error: unknown,
  { spec, signs }: Pick<RunTask, 'spec' | 'signs'>,
): Pick<CrashedRun, 'error' | 'blame'> {
  if ((error as NodeJS.ErrnoException | null)?.code !== 'ERR_WORKER_OUT_OF_MEMORY')
    return { error: `the worker thread ended: ${errorMessage(error)}`, blame: 'momus' };
  // In the simulator the heartbeat counts the beginning of a run, and then every event.
  const after = isSimulated(spec.world)
    ? ` after ${counted(Atomics.load(signs, HEARTBEAT) - 1, 'event')},`
    : '';
  return {
    error: `out of memory${after} before the run finished; ${moreMemory()}`,
    blame: 'machine',
  };
}

/** Whether results are missing though no violation has ended the runs. */
function isCutShort(results: readonly RunResult[], { seeds, untilInvalid }: SeedRuns): boolean {
  if (results.length === seeds.length) return false;
  return !(untilInvalid && isInvalid(results.at(-1)));
}

function isInvalid(result: RunResult | undefined): boolean {
  return result?.state === 'judged' && result.outcome.valid === false;
}

function chunksOf<T>(items: readonly T[], size: number): T[][] {
  const chunks: T[][] = [];
  for (let i = 0; i < items.length; i += size) chunks.push(items.slice(i, i + size));
  return chunks;
}
