import type { History } from '../../../histories/history.ts';
import { JsonlDecoder } from '../../../histories/json/jsonl-decoder.ts';
import { CONTINUED } from '../../../histories/stuck-events.ts';
import type { Outcome } from '../../core/spec/outcome.ts';
import type { TestSpec } from '../../core/spec/test-spec.ts';
import { anomaliesShowing, type Failure, type Reported } from '../../findings/failure.ts';
import type { JudgedRun, SeedRuns } from '../../run/pool/run-task.ts';

/** The budget of a search, in simulated events over all runs. A time budget would give different results on each machine. */
const MAX_EVENTS = 20_000_000;
/** Cost of starting a run, in events. */
const STARTUP_COST = 1_000;

/** The result of a candidate. `stopped` ends the search, and `rejected` means that the candidate must not be adopted. */
export type TrialResult =
  Pick<JudgedRun, 'state' | 'outcome' | 'history'> | { readonly state: 'crashed' | 'stopped' | 'rejected' };

/** Performs candidates: a `RunPool`, or the executor of a campaign. */
export interface TrialPool {
  readonly threads: number;
  runOne(spec: TestSpec, options: Pick<SeedRuns, 'isTrial' | 'skipsSnapshots'>): Promise<TrialResult>;
}

export interface CandidateOptions {
  readonly pool: TrialPool;
  /** Called with each test that is the smallest so far, and the kind of its anomaly. */
  readonly onSmaller?: ((spec: TestSpec, kind: string) => void) | undefined;
}

/** A run that shows the failure. */
interface FailedRun<Spec> extends Reported {
  readonly spec: Spec;
  readonly outcome: Outcome;
  /** As JSON Lines. */
  readonly history: string;
}

/** Runs the candidates of a shrinker in a pool of threads, and counts them. */
export class CandidateRuns<Spec extends TestSpec> {
  runs = 0;
  /** The events that count against the budget. */
  events = 0;
  /** The latest run that has shown the failure. */
  latest: FailedRun<Spec> | undefined;
  private readonly failure: Failure;
  private readonly options: CandidateOptions;

  constructor(failure: Failure, options: CandidateOptions) {
    this.failure = failure;
    this.options = options;
  }

  /**
   * The index of the first test that shows the failure, or -1. Several run in parallel, which does not affect the result. It gives
   * up once the budget is spent or the pool is stopped.
   */
  async firstThatFails(specs: readonly Spec[], skipsSnapshots = false): Promise<number> {
    const { pool, onSmaller } = this.options;
    for (let from = 0; from < specs.length; from += pool.threads) {
      const batch = specs.slice(from, from + pool.threads);
      const results = await Promise.all(
        batch.map((spec) => pool.runOne(spec, { isTrial: true, skipsSnapshots })),
      );
      for (const [i, result] of results.entries()) {
        if (result.state === 'stopped' || this.events >= MAX_EVENTS) return -1;
        this.runs++;
        this.events += STARTUP_COST;
        if (result.state !== 'judged') continue;
        const { outcome, history } = result;
        this.events += outcome.counts.events ?? 0;
        const [reported] = anomaliesShowing(this.failure, outcome.verdicts);
        if (reported === undefined || history === undefined) continue;
        // The operations of the recovery check cannot be shrunk, so they must not replace the test's own.
        if (this.latest && isContinued(history) && !isContinued(this.latest.history)) continue;
        this.latest = { ...reported, spec: batch[i]!, outcome, history };
        onSmaller?.(batch[i]!, this.failure.kind);
        return from + i;
      }
    }
    return -1;
  }
}

function isContinued(history: string): boolean {
  return history.includes(`"f":"${CONTINUED}"`);
}

/** Parses the history that a pool thread returned. */
export function historyOf({ history }: { readonly history: string }): History {
  const decoder = new JsonlDecoder('a run');
  decoder.push(history);
  return decoder.end().history;
}
