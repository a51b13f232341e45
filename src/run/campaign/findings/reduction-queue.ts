import type { Cell } from '../../../core/spec/campaign/campaign.ts';
import type { TestSpec } from '../../../core/spec/test-spec.ts';
import { isSimulated } from '../../../core/world/world.ts';
import type { Store } from '../../../store/store.ts';
import { type Executor, isSmaller, type RunLine, type WholeRun } from '../chunk.ts';
import type { Findings, Reduction } from './findings.ts';
import { type Failing, isSlow, reduce } from './reduce.ts';

/** A reduction may start while the campaign has made more than this many runs per trial, so trials take about a quarter of the time. */
const RUNS_PER_TRIAL = 3;

/** Further trials that a campaign without a time limit may make after its last run. */
const FINAL_TRIALS = { simulated: 400, traced: 30 };

/** The most failing runs that wait in memory. */
const MAX_WAITING = 100;

/** The failing runs of a campaign that wait for their reduction: the smallest for each cause that is neither reduced nor known. */
export class ReductionQueue {
  private readonly findings: Findings;
  private readonly store: Store;
  private readonly waiting = new Map<string, Failing & { readonly line: RunLine }>();
  private current: string | undefined;
  private trials = 0;

  constructor(findings: Findings, store: Store) {
    this.findings = findings;
    this.store = store;
  }

  get isBusy(): boolean {
    return this.current !== undefined;
  }

  has(id: string): boolean {
    return this.waiting.has(id) || id === this.current;
  }

  offer(line: RunLine, { resolved: test }: Cell, whole: WholeRun): void {
    // A run in real time does not repeat, and a crash point is not part of a script.
    if (!isSimulated(whole.outcome.spec.world) || whole.outcome.spec.crash !== undefined) return;
    for (const cause of line.causes ?? []) {
      if (cause.id === this.current || !this.findings.needsReduction(cause)) continue;
      const other = this.waiting.get(cause.id);
      if (other === undefined ? this.waiting.size < MAX_WAITING : isSmaller(line, other.line))
        this.waiting.set(cause.id, { test, cause, whole, line });
    }
  }

  /** Whether a reduction may start after this many runs. `isFinal`: the campaign will make no more. */
  isDue(runs: number, isFinal: boolean): boolean {
    const next = this.next();
    if (next === undefined || this.isBusy) return false;
    const extra = isSlow(next.whole) ? FINAL_TRIALS.traced : FINAL_TRIALS.simulated;
    return this.trials <= runs / RUNS_PER_TRIAL + (isFinal ? extra : 0);
  }

  /** Reduces the next run, one trial at a time. Resolves to its cause's ID and the result, or to undefined if `isStopped` ended it. */
  async perform(executor: Executor, isStopped: () => boolean): Promise<[string, Reduction] | undefined> {
    const failing = this.next()!;
    const { id } = failing.cause;
    this.waiting.delete(id);
    this.current = id;
    const trial = async (spec: TestSpec) => {
      if (isStopped()) return undefined;
      this.trials++;
      const chunk = {
        cell: failing.line.cell,
        spec,
        seeds: [spec.seed],
        untilInvalid: false,
        skipsSnapshots: true,
      };
      const [report] = await executor.perform(chunk);
      return report?.line.valid === false ? report.whole : undefined;
    };
    const reduced = await reduce(failing, trial).finally(() => {
      this.current = undefined;
    });
    // Trials that did not run prove nothing.
    if (isStopped()) return undefined;
    if (reduced === undefined) return [id, {}];
    const { cause, settings, whole } = reduced;
    const run = this.store.keep(whole.outcome, whole.history, { logs: whole.logs, suffix: 'reduced' });
    return [id, { cause, settings, run, events: whole.outcome.counts.events ?? 0 }];
  }

  /** Causes without a likely explanation come first, then cheap runs. Documented weaknesses come last. */
  private next(): (Failing & { readonly line: RunLine }) | undefined {
    const rank = ({ cause }: Failing) =>
      (cause.documented ? 2 : 0) + Number(this.findings.hasExplanation(cause));
    return [...this.waiting.values()].sort(
      (a, b) => rank(a) - rank(b) || a.line.events - b.line.events || (a.cause.id < b.cause.id ? -1 : 1),
    )[0];
  }
}
