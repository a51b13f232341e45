import type { Verdict } from '../../checkers/checker.ts';
import { BlindSpots, evidenceOf, type Strictness, strictVerdicts } from '../core/spec/blind-spots.ts';
import type { Seed } from '../core/world/random.ts';
import { BLIND_SPOTS, blindSpotLine, remarkLines } from './blind-spots.ts';
import { escapeForOutput } from './escape.ts';

/** Aggregates the blind spots of all seeds of a test, and prints them once. It is for test runners, where each seed is a separate test. */
export class SeedsOfTest {
  private readonly name: string;
  private spots = new BlindSpots<Seed>();
  private remainingSeeds: number;

  constructor(name: string, seeds: number) {
    this.name = name;
    this.remainingSeeds = seeds;
  }

  /**
   * Adds the verdicts of a seed, and prints the blind spots after the last seed. In strict mode, the last call returns extra
   * verdicts for the invariants and goals that no seed reached.
   */
  add(seed: Seed, verdicts: readonly Verdict[], { strict, accept }: Strictness): Verdict[] {
    this.spots.add(evidenceOf(verdicts), seed);
    if (--this.remainingSeeds > 0) return [];
    const { unreached } = this.spots;
    this.print();
    return strict && verdicts.every(({ valid }) => valid === true) ? strictVerdicts(unreached, accept) : [];
  }

  /** Prints the blind spots that have not been printed yet. Also call it after all tests, because a test filter may skip some seeds. */
  readonly print = (): void => {
    const lines = this.spots.all.map((spot) => blindSpotLine(spot, (seed) => `seed ${seed}`));
    const remarks = remarkLines(this.spots).map((line) => `${this.name}: ${line}`);
    const output = [...(lines.length > 0 ? [`${this.name}: ${BLIND_SPOTS}`] : []), ...lines, ...remarks];
    this.spots = new BlindSpots();
    // Bypass `console`, whose output reporters may hide for passing tests.
    if (output.length > 0) process.stderr.write(`${escapeForOutput(output.join('\n'))}\n`);
  };
}
