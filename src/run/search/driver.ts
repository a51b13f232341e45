import { totalmem } from 'node:os';
import { InvariantError } from '../../core/faults/invariant.ts';
import { resolveSpec } from '../../core/spec/resolve.ts';
import type { FunctionTest } from '../../core/spec/resolve-function-test.ts';
import type { Seed } from '../../core/world/random.ts';
import { findCrash } from '../crash-points/find-crash.ts';
import type { Focus } from '../crash-points/focus.ts';
import { findRaces } from '../interleave/find-races.ts';
import { isInterleaveSearch, rankOf } from '../interleave/search.ts';
import { blameOf, describeError } from '../perform/describe-error.ts';
import type { RunPool } from '../pool/run-pool.ts';
import { isInvalid, type RunResult, type SeedRuns } from '../pool/run-task.ts';
import { Semaphore } from '../pool/semaphore.ts';
import { registryWith } from '../user-files/registry-with.ts';
import { keepUnconfirmed, withVerdict } from './results.ts';
import type { SearchEnd, SearchHost } from './search.ts';

/** The memory that a worker may need for its own snapshots of the system, in bytes. */
const WORKER_MEMORY = 2 * 2 ** 30;

/** After this share of its time, a search no longer postpones confirmations. */
const LATE_SHARE = 3 / 4;

/** The seeds of a test. Each is a search if there is a `crashLimit`, or if the spec has `interleave`. */
export interface TestRuns extends SeedRuns {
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

  /** Stops all runs. Each search still returns a verdict on its trials so far, which it does not after `pool.stop()`. */
  finishEarly(): Promise<void> {
    this.isCutShort = true;
    return this.pool.stop();
  }

  /** Like `RunPool.run`. The result of a search is its most important finding with the others as `further`, or else its pass. */
  async run(runs: TestRuns, tasks?: number): Promise<RunResult[]> {
    if (!isSearch(runs)) return this.pool.run(runs, tasks);
    const limit = runs.spec.interleave ?? 0;
    const search = (seed: Seed) => {
      this.unfinished++;
      return this.slots.run(() => this.search(seed, runs, limit).finally(() => this.unfinished--));
    };
    this.trials.expected += limit * runs.seeds.length;
    if (!runs.untilInvalid && !this.options.bails) return Promise.all(runs.seeds.map(search));
    const results: RunResult[] = [];
    for (const seed of runs.seeds) if (!isInvalid(results.at(-1))) results.push(await search(seed));
    return results;
  }

  private async search(seed: Seed, runs: TestRuns, expected: number): Promise<RunResult> {
    const began = performance.now();
    const stopped = { state: 'stopped', seed, run: undefined } as const;
    if (this.pool.signal.aborted) return stopped;
    const findings: RunResult[] = [];
    const trials = { done: 0, expected };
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
      if (error instanceof InvariantError) {
        await this.pool.stop();
        throw error;
      }
      if (!this.pool.signal.aborted)
        findings.push({ ...stopped, state: 'crashed', error: describeError(error), blame: blameOf(error) });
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
    const run: SearchHost['run'] = async (spec, more) => {
      const task = { ...runs, spec, seeds: [spec.seed], keep, skipsSnapshots: !more?.isTrial, ...more };
      const [result] = isStopped() ? [] : await pool.runInOneThread(task);
      return result ?? { state: 'stopped', seed: spec.seed, run: undefined };
    };
    return {
      parallel: Math.max(1, Math.floor(workers / unfinished)),
      signal: pool.signal,
      isStopped,
      isLate: () => hasUsed(LATE_SHARE),
      run,
      withWorker: (perform) =>
        pool.localSlots.run(() =>
          isStopped() ? Promise.reject(new Error('the search was stopped')) : perform(),
        ),
      async confirm(trial, more) {
        const result = await run(trial.outcome.spec, { ...more, unconfirmed: trial.outcome });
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
