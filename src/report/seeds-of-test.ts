import { BlindSpots, evidenceOf, strictVerdicts, withDeferredGaps } from '../core/spec/blind-spots.ts';
import type { Outcome } from '../core/spec/outcome.ts';
import type { Seed } from '../core/world/random.ts';
import { BLIND_SPOTS, blindSpotLine, remarkLines } from './blind-spots.ts';
import { escapeForOutput } from './escape.ts';

/** Aggregates the blind spots of all seeds of a test, and prints them once. It is for test runners, where each seed is a separate test. */
export class SeedsOfTest {
  private readonly name: string;
  private spots = new BlindSpots<Seed>();
  private remainingSeeds: number;
  private hasDeferredGaps = false;

  constructor(name: string, seeds: number) {
    this.name = name;
    this.remainingSeeds = seeds;
  }

  /**
   * Adds the outcome of a seed, and prints the blind spots after the last seed. Returns the outcome to report: in strict mode,
   * the last seed fails for the goals that no seed reached and the gaps that no seed closed.
   */
  add(seed: Seed, judged: Outcome): Outcome {
    const outcome = withDeferredGaps(judged);
    this.hasDeferredGaps ||= outcome !== judged;
    this.spots.add(evidenceOf(outcome.verdicts), seed);
    if (--this.remainingSeeds > 0) return outcome;
    const { uncovered } = this.spots;
    const { strict, accept } = outcome.spec;
    this.print();
    if (!strict || outcome.valid !== true || uncovered.length === 0) return outcome;
    return {
      ...outcome,
      valid: 'unknown',
      verdicts: [...outcome.verdicts, ...strictVerdicts(uncovered, accept)],
    };
  }

  /** Call it after all tests, because a test filter may skip some seeds. In strict mode, it throws if the other seeds have left a gap. */
  readonly finish = (): void => {
    const [rejection] = strictVerdicts(this.spots.all.filter(({ isGap }) => isGap));
    this.print();
    if (this.hasDeferredGaps && rejection) throw new Error(`${this.name}: ${rejection.reason}`);
  };

  /** Prints the blind spots that have not been printed yet. */
  private print(): void {
    const lines = this.spots.all.map((spot) => blindSpotLine(spot, (seed) => `seed ${seed}`));
    const remarks = remarkLines(this.spots).map((line) => `${this.name}: ${line}`);
    const output = [...(lines.length > 0 ? [`${this.name}: ${BLIND_SPOTS}`] : []), ...lines, ...remarks];
    this.spots = new BlindSpots();
    // Bypass `console`, whose output reporters may hide for passing tests.
    if (output.length > 0) process.stderr.write(`${escapeForOutput(output.join('\n'))}\n`);
  }
}
