/**
 * Hypotheses for the probability that a branch fails if it starts after the cause, as [probability, prior]. It is below
 * 1 because the operation that reveals the violation may come too late, and some causes only make the violation likely.
 */
const RATES_AFTER_CAUSE = [
  [0.95, 0.7],
  [0.6, 0.3],
] as const;

/** Hypotheses for the rate per second at which the violation arises independently. An earlier branch has more time for that. */
const HAZARDS = [0.002, 0.02, 0.08, 0.3] as const;
/** The minimum probability that a branch fails if it starts before the cause. */
const BASE_RATE = 0.03;

/** Every combination of these hypotheses. The search infers which one fits the run. */
const NOISE_MODELS = RATES_AFTER_CAUSE.flatMap(([after, weight]) =>
  HAZARDS.map((hazard) => ({ after, hazard, weight })),
);

/** The probability that a branch fails if it starts after the cause, and if it starts before it. */
interface FailureProbabilities {
  readonly after: number;
  readonly before: number;
}

/**
 * Bayesian noisy bisection: the probability that each moment, in time order, is the cause of a violation. Branch `i`
 * keeps the moments before `i` and randomizes the rest. So if branch 3 fails, moments 0 to 2 become more likely, and if
 * it passes, the later moments do.
 */
export class Suspicion {
  /** The joint probability of each noise model and each moment. */
  private readonly joint: Float64Array[];
  private readonly size: number;
  private readonly secondsLeft: readonly number[];

  /** `weights` holds the prior of each moment, and `secondsLeft` the time from each moment to the violation. */
  constructor(weights: readonly number[], secondsLeft: readonly number[]) {
    const sum = weights.reduce((all, weight) => all + weight, 0) * HAZARDS.length;
    this.size = weights.length;
    this.secondsLeft = secondsLeft;
    this.joint = NOISE_MODELS.map((model) =>
      Float64Array.from(weights, (value) => (value * model.weight) / sum),
    );
  }

  /** Updates the probabilities with the result of a branch that started at `branch`. */
  learn(branch: number, failed: boolean): void {
    const likelihood = (probability: number) => (failed ? probability : 1 - probability);
    let sum = 0;
    for (const [k, row] of this.joint.entries()) {
      const { after, before } = this.failureProbabilities(k, branch);
      for (let i = 0; i < this.size; i++) {
        row[i]! *= likelihood(i < branch ? after : before);
        sum += row[i]!;
      }
    }
    for (const row of this.joint) for (let i = 0; i < this.size; i++) row[i]! /= sum;
  }

  /** The marginal probability of each moment. */
  probabilities(): number[] {
    return Array.from({ length: this.size }, (_, i) => this.joint.reduce((sum, row) => sum + row[i]!, 0));
  }

  /** Chooses the start points of `count` parallel branches, for the greatest expected information gain. */
  ask(count: number): number[] {
    const lookahead = new Suspicion(new Array(this.size).fill(1), this.secondsLeft);
    for (const [k, row] of this.joint.entries()) lookahead.joint[k]!.set(row);
    return Array.from({ length: count }, () => {
      const { branch, fails } = lookahead.mostInformative();
      // Assume the likelier result, so that the next branch tests something else.
      lookahead.learn(branch, fails);
      return branch;
    });
  }

  private mostInformative(): { readonly branch: number; readonly fails: boolean } {
    const totals = this.joint.map((row) => row.reduce((sum, value) => sum + value, 0));
    const massBefore = this.joint.map(() => 0);
    let best = { branch: 1, fails: true, gain: Number.NEGATIVE_INFINITY };
    for (let branch = 1; branch < this.size; branch++) {
      let fails = 0;
      let conditionalEntropy = 0;
      for (const [k, row] of this.joint.entries()) {
        massBefore[k]! += row[branch - 1]!;
        const { after, before } = this.failureProbabilities(k, branch);
        const massAfter = totals[k]! - massBefore[k]!;
        fails += massBefore[k]! * after + massAfter * before;
        conditionalEntropy += massBefore[k]! * entropy(after) + massAfter * entropy(before);
      }
      const gain = entropy(fails) - conditionalEntropy;
      if (gain > best.gain) best = { branch, fails: fails > 0.5, gain };
    }
    return best;
  }

  private failureProbabilities(model: number, branch: number): FailureProbabilities {
    const { after, hazard } = NOISE_MODELS[model]!;
    const independentFailure = BASE_RATE + 1 - Math.exp(-hazard * Math.max(0, this.secondsLeft[branch] ?? 0));
    return { after, before: Math.min(after - 0.05, independentFailure) };
  }
}

/** The entropy of a coin that comes up heads with probability `p`. */
function entropy(p: number): number {
  return p <= 0 || p >= 1 ? 0 : -(p * Math.log(p) + (1 - p) * Math.log(1 - p));
}
