/** A real-time budget for a command's extra runs. The cost per run is estimated from the runs so far. */
export class RunBudget {
  private readonly time: number;
  private readonly now: () => number;
  private readonly began: number;

  /** `time` and `now` are in ms. */
  constructor(time: number, now: () => number = () => performance.now()) {
    this.time = time;
    this.now = now;
    this.began = now();
  }

  /** The time that is left, in ms. */
  get left(): number {
    return Math.max(0, this.time - (this.now() - this.began));
  }

  /** How many more runs fit after `done` runs. Unlimited if `done` is 0, since the cost is still unknown. */
  affords(done: number): number {
    if (done === 0) return Number.POSITIVE_INFINITY;
    return this.left === 0 ? 0 : Math.floor(this.left / this.costOfRun(done));
  }

  /** Estimates the duration of `remaining` runs in ms, capped at the time left. */
  estimate(done: number, remaining: number): number {
    return done === 0 ? this.left : Math.min(this.left, remaining * this.costOfRun(done));
  }

  private costOfRun(done: number): number {
    return (this.now() - this.began) / done;
  }
}
