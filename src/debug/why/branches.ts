import type { ScriptedFault } from '../../core/spec/script.ts';
import type { TestSpec } from '../../core/spec/test-spec.ts';
import type { Nanos } from '../../core/world/nanos.ts';
import type { RunBudget } from '../../run/pool/run-budget.ts';
import type { RunPool } from '../../run/pool/run-pool.ts';
import { historyOf } from '../../search/shrink/trial-runs.ts';
import { withoutSteering } from '../../search/shrink/without-steering.ts';
import type { TrialSpec } from './trial-spec.ts';
import { showsSameViolation, type Violation } from './violation.ts';

/** Runs branches: runs that replay the original up to a moment, and use different randomness from then on. */
export class Branches {
  /** The number of branches started. */
  count = 0;
  /** The number of started branches that had faults removed. */
  removals = 0;
  /** The cost of one branch, as a fraction of a whole run. */
  readonly cost: number;
  private readonly spec: TestSpec;
  private readonly violation: Violation;
  private readonly pool: RunPool;
  private readonly budget: RunBudget | undefined;

  constructor({ spec, cost }: TrialSpec, violation: Violation, pool: RunPool, budget?: RunBudget) {
    this.budget = budget;
    this.spec = spec;
    this.violation = violation;
    this.pool = pool;
    this.cost = cost;
  }

  /** Runs a branch from each moment. Each result is whether it shows the violation, or undefined if it crashed or was stopped. */
  async fail(moments: readonly Nanos[]): Promise<(boolean | undefined)[]> {
    return Promise.all(moments.map((at) => this.shows({ ...this.spec, branch: { at, seed: ++this.count } })));
  }

  /** Like `fail`, but for one run that uses `faults` instead of the original faults. Also returns undefined if the budget is spent. */
  async failWith(faults: readonly ScriptedFault[], at?: Nanos): Promise<boolean | undefined> {
    if (this.budget?.left === 0) return undefined;
    this.removals++;
    const seed = ++this.count;
    const spec = { ...withoutSteering(this.spec), script: { ...this.spec.script, faults } };
    return this.shows(at === undefined ? spec : { ...spec, branch: { at, seed } });
  }

  /** Whether the budget allows `runs` more runs. */
  affords(runs: number): boolean {
    return this.budget === undefined || this.budget.affords(this.count) >= runs;
  }

  private async shows(spec: TestSpec): Promise<boolean | undefined> {
    const result = await this.pool.runOne(spec, { isTrial: true });
    if (result.state !== 'judged') return undefined;
    const { history } = result;
    // Only failed runs return a history.
    if (history === undefined) return false;
    if (showsSameViolation(this.violation, result.outcome.verdicts, historyOf({ history }))) return true;
    // Retry without fail-fast, which may have ended the branch at another anomaly, or before this anomaly's kind was certain.
    return spec.failFast && spec.world === 'virtual' ? this.shows({ ...spec, failFast: false }) : false;
  }
}
