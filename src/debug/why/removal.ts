import { REPAIRS } from '../../core/faults/repair.ts';
import type { Removal } from '../../core/spec/inevitability.ts';
import type { FailureRate } from '../../core/spec/past-failure.ts';
import type { ScriptedFault } from '../../core/spec/script.ts';
import type { Nanos } from '../../core/world/nanos.ts';

/**
 * Runs the test with only these faults. If `branchAt` is given, the randomness differs from that time on. Resolves to
 * whether the violation occurs, or to undefined if the run has no result.
 */
export type FaultExperiment = (
  faults: readonly ScriptedFault[],
  branchAt?: Nanos,
) => Promise<boolean | undefined>;

/** A fault without which the violation does not happen. */
export interface ConfirmedFault {
  readonly fault: ScriptedFault;
  readonly removal: Removal;
}

/** The number of extra runs, with different randomness, on each side of a comparison. */
const REPEATS = 2;

/**
 * Tests whether a fault causes a violation, by removing it. Runs keep all faults up to the suspect and drop the later ones, so that both sides of a
 * comparison are identical until the suspect. Repairs are always kept, since they do nothing without their fault.
 */
export class FaultRemoval {
  /** The faults until the violation, without repairs. */
  readonly faults: readonly ScriptedFault[];
  private readonly script: readonly ScriptedFault[];
  private readonly trial: FaultExperiment;
  private readonly prefixes = new Map<number, Promise<boolean | undefined>>();

  constructor(script: readonly ScriptedFault[], until: Nanos, trial: FaultExperiment) {
    this.script = script;
    this.faults = script.filter((fault) => !isRepair(fault) && fault.at <= until);
    this.trial = trial;
  }

  /** The index of the fault with this kind and time, or -1 if the test's own code injected it. */
  find(kind: string, time: Nanos): number {
    return this.faults.findLastIndex((fault) => fault.kind === kind && fault.at === time);
  }

  /** Whether the violation shows with only the first `count` faults. */
  failsWith(count: number): Promise<boolean | undefined> {
    if (!this.prefixes.has(count))
      this.prefixes.set(count, this.trial(this.scriptWith(this.faults.slice(0, count))));
    return this.prefixes.get(count)!;
  }

  /** Tests a suspect by removing it. Returns `refuted` if the violation shows without it, and undefined if inconclusive. */
  async test(suspect: number): Promise<ConfirmedFault | 'refuted' | undefined> {
    const fault = this.faults[suspect]!;
    const [withSuspect, withoutSuspect] = await Promise.all([
      this.failsWith(suspect + 1),
      this.failsWith(suspect),
    ]);
    if (withoutSuspect !== false) return withoutSuspect && 'refuted';
    const removal = { with: rateOf([true]), without: rateOf([false]) };
    if (withSuspect !== false) return withSuspect && { fault, removal };
    // The violation also needs later faults.
    const others = this.scriptWith(this.faults.toSpliced(suspect, 1));
    const [withAll, withOthers] = await Promise.all([this.failsWith(this.faults.length), this.trial(others)]);
    if (withOthers !== false) return withOthers && 'refuted';
    return withAll ? { fault, removal: { ...removal, needsLater: true } } : undefined;
  }

  /**
   * Bisects the fault list for the shortest prefix that causes the violation, and blames its last fault. Any fault changes
   * the timing of later events, so the result counts only if it also holds with different randomness.
   */
  async search(): Promise<ConfirmedFault | undefined> {
    if ((await this.failsWith(0)) !== false) return undefined;
    let [passes, fails] = [0, this.faults.length];
    for (const [count, result] of this.prefixes) if (await result) fails = Math.min(fails, count);
    if (!(await this.failsWith(fails))) return undefined;
    while (fails - passes > 1) {
      const middle = Math.floor((passes + fails) / 2);
      const hasFailed = await this.failsWith(middle);
      if (hasFailed === undefined) return undefined;
      if (hasFailed) fails = middle;
      else passes = middle;
    }
    const fault = this.faults[passes]!;
    const repeat = (count: number) =>
      Promise.all(
        Array.from({ length: REPEATS }, () =>
          this.trial(this.scriptWith(this.faults.slice(0, count)), fault.at + 1),
        ),
      );
    const [withSuspect, withoutSuspect] = await Promise.all([repeat(fails), repeat(passes)]);
    const removal = { with: rateOf([true, ...withSuspect]), without: rateOf([false, ...withoutSuspect]) };
    const isClear = removal.without.failed === 0 && 2 * removal.with.failed > removal.with.runs;
    return isClear ? { fault, removal } : undefined;
  }

  private scriptWith(kept: readonly ScriptedFault[]): ScriptedFault[] {
    return this.script.filter((fault) => isRepair(fault) || kept.includes(fault));
  }
}

function isRepair({ kind }: ScriptedFault): boolean {
  return REPAIRS[kind] !== undefined;
}

function rateOf(results: readonly (boolean | undefined)[]): FailureRate {
  const conclusive = results.filter((result) => result !== undefined);
  return { failed: conclusive.filter(Boolean).length, runs: conclusive.length };
}
