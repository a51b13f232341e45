/** Reason given when a search exhausts its step budget. */
export const OUT_OF_STEPS = 'the steps ran out';

/** A work budget. It counts steps rather than time, so that a search always gives up at the same point. */
export class Steps {
  private left: number;

  constructor(limit: number) {
    this.left = limit;
  }

  get exhausted(): boolean {
    return this.left <= 0;
  }

  get remaining(): number {
    return this.left;
  }

  spend(steps: number): void {
    this.left -= steps;
  }
}
