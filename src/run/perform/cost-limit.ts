import { outside } from '../../core/determinism/thread-state.ts';
import { CostError } from '../../core/errors/cost-error.ts';
import { type Nanos, SECOND } from '../../core/world/nanos.ts';
import type { TracedRun } from '../../worlds/traced/snapshot/traced-run.ts';

/**
 * Limits the real time of a run in virtual time. A run must exceed both parts, so a run that is merely long, because it waits out an
 * outage, still gets its verdict. Plain JSON data.
 */
export interface CostLimit {
  /** In ms. */
  readonly total: number;
  /** The ms for each second of virtual time. */
  readonly perSecond: number;
}

/** Ends a run of servers at its `CostLimit`. It does so from within the run, so that the history and the snapshots survive. */
export class CostWatch {
  isExceeded = false;
  private limit: CostLimit | undefined;
  private began: { readonly real: number; readonly virtual: Nanos } | undefined;

  constructor(limit: CostLimit | undefined) {
    this.limit = limit;
  }

  attach({ sim }: TracedRun): void {
    sim.onProgress = () => this.check(sim.now);
  }

  /** Switches to the limit of a run that resumes a snapshot. */
  continueAs(limit: CostLimit | undefined): void {
    this.limit = limit;
    this.began = undefined;
  }

  private check(virtual: Nanos): void {
    if (this.limit === undefined || this.isExceeded) return;
    const real = outside(() => performance.now());
    this.began ??= { real, virtual };
    const seconds = (virtual - this.began.virtual) / SECOND;
    this.isExceeded = real - this.began.real > Math.max(this.limit.total, this.limit.perSecond * seconds);
    if (this.isExceeded) throw new CostError();
  }
}
