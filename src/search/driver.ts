import { totalmem } from 'node:os';
import { InvariantError } from '../core/faults/invariant.ts';
import { resolveSpec } from '../core/spec/resolve.ts';
import type { FunctionTest } from '../core/spec/resolve-function-test.ts';
import type { Seed } from '../core/world/random.ts';
import { blameOf, describeError } from '../run/perform/describe-error.ts';
import type { RunOne, RunPool } from '../run/pool/run-pool.ts';
import {
  isInvalid,
  isPast,
  type RunResult,
  type SeedRuns,
  type StopLevel,
  timeLeftOf,
} from '../run/pool/run-task.ts';
import { Semaphore } from '../run/pool/semaphore.ts';
import { registryWith } from '../run/user-files/registry-with.ts';
import { Store } from '../store/store.ts';
import { findCrash } from './crash-points/find-crash.ts';
import type { Focus } from './crash-points/focus.ts';
import { explore } from './explore/explore.ts';
import { findRaces } from './interleave/find-races.ts';
import { isInterleaveSearch, rankOf } from './interleave/search.ts';
import type { NativeOptions } from './native/protocol.ts';
import type { NativeSearch } from './native/search.ts';
import { keepUnconfirmed, withVerdict } from './results.ts';
import type { SearchEnd, SearchHost, SearchResult } from './search.ts';

/** The memory that a worker may need for its own snapshots of the system, in bytes. */
const WORKER_MEMORY = 2 * 2 ** 30;

/** After this share of its time, a search no longer postpones confirmations. */
const LATE_SHARE = 3 / 4;

/** The seeds of a test. Each is a search if there is a `crashLimit`, or if the spec has `interleave`. */
export interface TestRuns extends SeedRuns {
  /** Whether the runs are an exploration, which takes only their number from `seeds`. */
  readonly explores?: boolean | undefined;
  /** Set if the only seed stands for a batch of native runs. It needs `keep: 'brought'`. */
  readonly native?: NativeOptions | undefined;
  readonly crashLimit?: number | undefined;
  readonly focus?: Focus | undefined;
  /** Whether a search of interleavings may exceed its limit to complete its plan. */
  readonly completesPlan?: boolean | undefined;
}

export interface DriverOptions {
  /** The real time for all runs, in ms. */
  readonly budget?: number | undefined;
  /** Whether the first violation stops all runs. */
  readonly bails?: boolean | undefined;
  /** Whether a search uses all threads, however little memory the machine has. */
  readonly usesAllThreads?: boolean | undefined;
  readonly announce?: ((text: string) => void) | undefined;
}

/** Runs tests for all commands and test runners. It performs the trials of their searches, and confirms, stores and ranks the findings. */
export class Driver {
  readonly pool: RunPool;
  /** The trials of all searches so far, and an estimate of their final number. */
  readonly trials = { done: 0, expected: 0 };
  /** When the budget ends, on the clock of `performance.now()`. */
  deadline: number;
  /** Whether `finishEarly` has ended the runs. */
  isCutShort = false;
  private readonly options: DriverOptions;
  private readonly slots: Semaphore;
  private unfinished = 0;
  private native: NativeSearch | undefined;

  constructor(pool: RunPool, options: DriverOptions = {}) {
    const { budget, bails } = options;
    this.pool = pool;
    this.options = options;
    this.slots = new Semaphore(pool.threads);
    this.deadline = performance.now() + (budget ?? Number.POSITIVE_INFINITY);
    if (bails) pool.stopAtFailure();
    if (budget !== undefined) setTimeout(() => pool.signal.aborted || this.finishEarly(), budget).unref();
  }

  get threads(): number {
    return this.pool.threads;
  }

  /** Stops the pool. Each search still returns a verdict on its trials so far, which it does not after `pool.stop()`. */
  finishEarly(level: StopLevel = 'finish'): Promise<void> {
    this.isCutShort = true;
    return this.pool.stop(level);
  }

  /** Like `RunPool.run`. The result of a search is its most important finding with the others as `further`, or else its pass. */
  async run(runs: TestRuns, tasks?: number | 'one thread'): Promise<SearchResult[]> {
    if (runs.explores) return this.explore(runs);
    if (runs.native) return this.searchNatively(runs, runs.native);
    if (!isSearch(runs))
      return tasks === 'one thread' ? this.pool.runInOneThread(runs) : this.pool.run(runs, tasks);
    const search = (seed: Seed) => this.queueSearch(seed, runs);
    this.trials.expected += (runs.spec.interleave ?? 0) * runs.seeds.length;
    if (!runs.untilInvalid && !this.options.bails) return Promise.all(runs.seeds.map(search));
    const results: RunResult[] = [];
    for (const seed of runs.seeds) if (!isInvalid(results.at(-1))) results.push(await search(seed));
    return results;
  }

  private async explore(runs: TestRuns): Promise<RunResult[]> {
    const { spec, seeds, store, keep } = runs;
    return explore(resolveSpec(spec, await registryWith(spec)), seeds.length, async (trial) => {
      // A test's own crash points are searched in the runs that are not steered.
      if (isSearch(runs) && trial.steering === undefined) return this.queueSearch(trial.seed, runs);
      const result = await this.pool.runOne(trial, { store, keep });
      // The seed alone does not reproduce a steered run that has crashed.
      const needsSpec = result.state === 'crashed' && trial.steering !== undefined && keep === 'failures';
      return needsSpec ? { ...result, run: new Store(store).keepSpec(trial, result.logs) } : result;
    });
  }

  /** A batch keeps its worker until its failure is confirmed, so that the confirmation does not wait behind other runs. */
  private searchNatively(runs: TestRuns, options: NativeOptions): Promise<SearchResult[]> {
    const { pool } = this;
    return pool.withWorker(async (run) => {
      const { NativeSearch } = await import('./native/search.ts');
      if (pool.signal.aborted || isPast(runs.deadline)) return [];
      this.native ??= new NativeSearch(pool.signal);
      const spec = { ...runs.spec, seed: runs.seeds[0]! };
      const batch = this.native.perform({ ...options, spec }, timeLeftOf(runs), (one, more) =>
        run(one, { ...runs, ...more }),
      );
      return [await batch.catch((error) => this.crashOf(spec.seed, error))];
    });
  }

  /** Converts the error of a search to its result. A failed internal assertion stops all runs instead. */
  private async crashOf(seed: Seed, error: unknown): Promise<RunResult> {
    if (!(error instanceof InvariantError))
      return { state: 'crashed', seed, error: describeError(error), blame: blameOf(error), run: undefined };
    await this.pool.stop();
    throw error;
  }

  private queueSearch(seed: Seed, runs: TestRuns): Promise<RunResult> {
    this.unfinished++;
    return this.slots.run(() => this.search(seed, runs).finally(() => this.unfinished--));
  }

  private async search(seed: Seed, runs: TestRuns): Promise<RunResult> {
    const began = performance.now();
    const stopped = { state: 'stopped', seed, run: undefined } as const;
    if (this.pool.signal.aborted) return stopped;
    const findings: RunResult[] = [];
    const trials = { done: 0, expected: runs.spec.interleave ?? 0 };
    let end: SearchEnd | undefined;
    try {
      const resolved = resolveSpec({ ...runs.spec, seed }, await registryWith(runs.spec));
      const host = this.hostFor(runs, findings, trials);
      end = await (runs.crashLimit === undefined
        ? findRaces(resolved as FunctionTest, host, runs.completesPlan)
        : findCrash(resolved, host, runs.crashLimit, runs.focus));
      // A search that was stopped too early for a verdict is a stopped run.
      if (host.isStopped() && end?.verdict.valid !== true) end = undefined;
    } catch (error) {
      const crash = await this.crashOf(seed, error);
      if (!this.pool.signal.aborted) findings.push(crash);
    }
    this.trials.expected += trials.done - trials.expected;
    const [first, ...others] = findings
      .filter((one) => one.state === 'judged')
      .sort((a, b) => rankOf(a.outcome) - rankOf(b.outcome));
    const crashed = findings.filter((one) => one.state === 'crashed');
    const totals = { searched: end?.verdict, trials: trials.done, took: performance.now() - began };
    if (this.options.bails && isInvalid(first)) await this.pool.stop();
    if (first !== undefined) return { ...first, ...totals, further: [...others, ...crashed] };
    // A failure whose run was stopped must not become a pass.
    if (findings.length > 0 || end === undefined || (this.pool.signal.aborted && !this.isCutShort))
      return crashed[0] ?? stopped;
    return withVerdict(
      { ...end.run, ...stopped, ...totals, state: 'judged', notKept: undefined },
      end.verdict,
    );
  }

  private hostFor(runs: TestRuns, findings: RunResult[], trials: Driver['trials']): SearchHost {
    const { pool, options, unfinished } = this;
    const began = performance.now();
    // Searches that wait for a slot get an equal share of the budget.
    const rounds = options.budget === undefined ? 1 : Math.ceil(unfinished / pool.threads);
    const time = (this.deadline - began) / rounds;
    const hasUsed = (share: number) => trials.done > 0 && performance.now() - began >= share * time;
    const isStopped = () => pool.signal.aborted || (rounds > 1 && hasUsed(1));
    const workers = options.usesAllThreads
      ? pool.threads
      : Math.min(pool.threads, totalmem() / WORKER_MEMORY);
    // A crash state is stored with the complete logs of its servers.
    const keep = runs.crashLimit !== undefined && runs.keep === 'failures' ? 'all' : runs.keep;
    const run: RunOne = async (spec, more) =>
      isStopped()
        ? { state: 'stopped', seed: spec.seed, run: undefined }
        : pool.runOne(spec, { ...runs, keep, skipsSnapshots: !more?.isTrial, ...more });
    return {
      parallel: Math.max(1, Math.floor(workers / unfinished)),
      signal: pool.signal,
      isStopped,
      isLate: () => hasUsed(LATE_SHARE),
      run,
      withWorker: (perform) =>
        pool.withWorker(() =>
          isStopped() ? Promise.reject(new Error('the search was stopped')) : perform(),
        ),
      async confirm(trial, more) {
        const result = await run(more?.spec ?? trial.outcome.spec, { ...more, unconfirmed: trial.outcome });
        return result.state === 'stopped' ? keepUnconfirmed(trial, runs) : result;
      },
      report: (finding) => void findings.push(finding),
      onProgress: (done, expected) => {
        this.trials.done += done - trials.done;
        this.trials.expected += expected - trials.expected;
        Object.assign(trials, { done, expected });
      },
      announce: (text) => options.announce?.(text),
    };
  }
}

export function isSearch({ spec, crashLimit }: Pick<TestRuns, 'spec' | 'crashLimit'>): boolean {
  return crashLimit !== undefined || isInterleaveSearch(spec);
}
