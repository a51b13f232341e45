/** Real time that a command may spend on extra runs. The cost of a run is measured while they go on. */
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

  /** How many more runs fit, after `done` runs. Before the first run nothing is known, so there is no limit. */
  affords(done: number): number {
    if (done === 0) return Number.POSITIVE_INFINITY;
    return this.left === 0 ? 0 : Math.floor(this.left / this.costOfRun(done));
  }

  /** How long so many more runs will take, in ms, but no longer than the budget allows. */
  estimate(done: number, more: number): number {
    return done === 0 ? this.left : Math.min(this.left, more * this.costOfRun(done));
  }

  private costOfRun(done: number): number {
    return (this.now() - this.began) / done;
  }
}
