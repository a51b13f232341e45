import type { DrawInputs, FormerFailure } from '../../../core/spec/campaign/campaign.ts';
import type { RunSummary } from '../../../findings/run-summary.ts';

const MAX_FOLLOW_UPS = 6;

/**
 * The earlier failures whose replays have passed. A change of the server may only have shifted the timing of the bug, so each gets
 * follow-ups with the same settings and faults.
 */
export class FollowUps {
  /** By `keyOf`. */
  private readonly failures: Map<string, FormerFailure>;

  constructor(earlier: readonly FormerFailure[] = []) {
    this.failures = new Map(earlier.map((failure) => [keyOf(failure.inputs), failure]));
  }

  /** The failures that need further follow-ups. */
  get pending(): FormerFailure[] {
    return [...this.failures.values()];
  }

  addFailure(origin: Omit<FormerFailure, 'followUps'>): void {
    this.failures.set(keyOf(origin.inputs), { ...origin, followUps: 0 });
  }

  /** Counts a run. A failing follow-up does not end the others, because it may have shown another bug. */
  add({ parts }: RunSummary): void {
    if (!parts?.isFollowUp) return;
    const key = keyOf(parts.inputs!);
    const failure = this.failures.get(key);
    if (failure === undefined) return;
    const followUps = failure.followUps + 1;
    if (followUps >= MAX_FOLLOW_UPS) this.failures.delete(key);
    else this.failures.set(key, { ...failure, followUps });
  }
}

function keyOf({ variant, workload, seed }: DrawInputs): string {
  return `${variant} ${workload} ${seed}`;
}
