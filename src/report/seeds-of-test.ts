import {
  BlindSpots,
  evidenceOf,
  rejectingVerdicts,
  type Strictness,
  unverifiedVerdicts,
  withDeferredGaps,
} from '../core/spec/blind-spots.ts';
import type { Outcome } from '../core/spec/outcome.ts';
import type { Seed } from '../core/world/random.ts';
import { blindSpotLine, blindSpotLines, remarkLines } from './blind-spots.ts';
import { escapeForOutput } from './escape.ts';

/** Aggregates the blind spots of all seeds of a test, and prints them once. It is for test runners, where each seed is a separate test. */
export class SeedsOfTest {
  private readonly name: string;
  private spots = new BlindSpots<Seed>();
  private remainingSeeds: number;
  private isStrict = false;
  /** The settings of the test, once a seed has passed only because its gaps were deferred. */
  private deferred: Strictness | undefined;

  constructor(name: string, seeds: number) {
    this.name = name;
    this.remainingSeeds = seeds;
  }

  /**
   * Adds the outcome of a seed, and prints the blind spots after the last seed. Returns the outcome to report: the last seed
   * fails for the goals that no seed reached and the gaps that no seed closed, unless the test tolerates them.
   */
  add(seed: Seed, judged: Outcome): Outcome {
    const outcome = withDeferredGaps(judged);
    if (outcome !== judged) this.deferred = outcome.spec;
    this.isStrict = outcome.spec.strict === true;
    this.spots.add(evidenceOf(outcome.verdicts), seed);
    if (--this.remainingSeeds > 0) return outcome;
    const rejections = rejectingVerdicts(this.spots.uncovered, outcome.spec);
    if (rejections.length === 0) rejections.push(...unverifiedVerdicts(this.spots.lasting, outcome.spec));
    this.print();
    if (outcome.valid !== true || rejections.length === 0) return outcome;
    return {
      ...outcome,
      valid: 'unknown',
      verdicts: [...outcome.verdicts, ...rejections],
    };
  }

  /** Call it after all tests, because a test filter may skip some seeds. It throws if the other seeds have left a deferred gap. */
  readonly finish = (): void => {
    const gaps = this.spots.all.filter(({ isGap }) => isGap);
    const [rejection] = this.deferred ? rejectingVerdicts(gaps, this.deferred) : [];
    this.print();
    if (rejection) throw new Error(`${this.name}: ${rejection.reason}`);
  };

  /** Prints the blind spots that have not been printed yet. */
  private print(): void {
    const lines = blindSpotLines(
      this.spots.all,
      (spot) => blindSpotLine(spot, (seed) => `seed ${seed}`),
      this.isStrict,
    );
    const remarks = remarkLines(this.spots).map((line) => `${this.name}: ${line}`);
    const output = [...lines.map((line, i) => (i === 0 ? `${this.name}: ${line}` : line)), ...remarks];
    this.spots = new BlindSpots();
    // Bypass `console`, whose output reporters may hide for passing tests.
    if (output.length > 0) process.stderr.write(`${escapeForOutput(output.join('\n'))}\n`);
  }
}
