import type { History } from '../../../histories/history.ts';
import type { TestSpec } from '../../core/spec/test-spec.ts';
import type { RunPool } from '../../run/pool/run-pool.ts';
import type { JudgedRun, Keep, RunResult } from '../../run/pool/run-task.ts';
import { historyOf } from '../shrink/trial-runs.ts';

/** A finished run with its history. */
export interface Probe {
  readonly run: JudgedRun;
  readonly history: History;
}

/** Runs variants of a saved test until one of them fails, crashes or is stopped. */
export class Probes {
  /** The run that has ended the search. A failing run is stored. */
  decisive: RunResult | undefined;
  private readonly pool: RunPool;
  private readonly store: string;

  constructor(pool: RunPool, store: string) {
    this.pool = pool;
    this.store = store;
  }

  /** Returns the runs that found no violation. Runs nothing once there is a `decisive` run. */
  async try(specs: readonly TestSpec[]): Promise<Probe[]> {
    const probes: Probe[] = [];
    const { threads } = this.pool;
    for (let i = 0; i < specs.length && this.decisive === undefined; i += threads)
      for (const run of await Promise.all(specs.slice(i, i + threads).map((spec) => this.perform(spec)))) {
        if (run.state !== 'judged') this.decisive ??= run;
        else if (run.outcome.valid === false) this.decisive ??= await this.keep(run);
        else probes.push({ run, history: historyOf({ history: run.history! }) });
      }
    return probes;
  }

  /** Stores a failure with the absolute times of its faults, which shrinking and snapshots rely on. */
  private async keep({ outcome: { spec, faults = [] } }: JudgedRun): Promise<RunResult> {
    if (spec.script?.floating) {
      const run = await this.perform({ ...spec, script: { steady: spec.script.steady, faults } }, 'failures');
      if (run.state === 'judged' && run.outcome.valid === false) return run;
    }
    return this.perform(spec, 'failures');
  }

  perform(spec: TestSpec, keep: Keep = 'brought'): Promise<RunResult> {
    return this.pool.runOne(spec, { store: this.store, keep, skipsSnapshots: true, bringsHistory: true });
  }
}
