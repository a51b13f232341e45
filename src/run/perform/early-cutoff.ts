import { outside } from '../../core/determinism/thread-state.ts';
import { MILLISECOND, type Nanos } from '../../core/world/nanos.ts';

/** The share of a run's real time that its workload may use. The rest is for the start and the final reads. */
const WORKLOAD_SHARE = 0.6;

/** A lowered time limit is a multiple of this, and at least this far ahead, so that it has not affected the run so far. */
const STEP: Nanos = 500 * MILLISECOND;

/** The lowest time limit with which a run stays the same until `elapsed`. */
export function timeLimitBeyond(elapsed: Nanos): Nanos {
  return (Math.ceil(elapsed / STEP) + 1) * STEP;
}

/**
 * Lowers the time limit of a run in virtual time that uses too much real time. The run then heals, makes its final reads and is
 * checked as usual. It is the same run as one that had the lower limit from its start, so it replays.
 */
export class EarlyCutoff {
  /** The lowered time limit, if there is one. */
  timeLimit: Nanos | undefined;
  private original!: Nanos;
  private maxTime: number | undefined;
  private began: number | undefined;

  /** `maxTime` is the real time for the whole run, in ms. Without it, the time limit stays. */
  constructor(timeLimit: Nanos, maxTime: number | undefined) {
    this.continueAs(timeLimit, maxTime);
  }

  /** Switches to the limits of a run that resumes a snapshot. */
  continueAs(timeLimit: Nanos, maxTime: number | undefined): void {
    this.original = timeLimit;
    this.maxTime = maxTime;
  }

  readonly timeLimitAfter = (elapsed: Nanos): Nanos => {
    if (this.timeLimit !== undefined || this.maxTime === undefined) return this.timeLimit ?? this.original;
    const now = outside(() => performance.now());
    const lowered = timeLimitBeyond(elapsed);
    const isOverdue = now - (this.began ??= now) >= WORKLOAD_SHARE * this.maxTime;
    if (isOverdue && lowered < this.original) this.timeLimit = lowered;
    return this.timeLimit ?? this.original;
  };
}
