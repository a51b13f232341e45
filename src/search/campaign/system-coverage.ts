import { blindSpot } from '../../../checkers/blind-spot.ts';
import type { BlindSpot } from '../../../checkers/checker.ts';
import { NO_RUN_CHECKED } from '../../../checkers/glossary/blind-spots.ts';
import { reasonFor, reasonForGroup } from '../../core/spec/accept.ts';
import { mergeGuarantees } from '../../core/spec/blind-spots.ts';
import type { TestSpec } from '../../core/spec/test-spec.ts';
import type { RunSummary } from '../../findings/run-summary.ts';
import { COMPLETE_UPGRADE } from '../../run/judging/versions.ts';
import { MAINTENANCE, PROCEDURE } from '../../run/perform/fault-counts.ts';
import { isPath } from '../../run/user-files/user-module.ts';
import { describeGaps, type Gap } from './general/gaps.ts';

/** Tracks, for each system of a campaign, which declared guarantees any run has checked, and what has struck its servers. */
export class SystemCoverage {
  readonly guarantees = new Map<string, Readonly<Record<string, boolean>>>();
  /** The sums of the runs' `FaultCounts`. Only a general campaign has them, because it must use everything that a system declares. */
  readonly struck = new Map<string, Record<string, number>>();
  /** The systems for which a run has tried to upgrade every node. Such a run has its own blind spot if it falls short. */
  private readonly withFullUpgrade = new Set<string>();
  /** Returns the gaps of a general campaign's survey. */
  readonly gaps: () => Gap[];

  constructor(gaps: () => Gap[]) {
    this.gaps = gaps;
  }

  add({ system }: TestSpec, run: Pick<RunSummary, 'guarantees' | 'struck' | 'gaps'>): void {
    if (run.gaps?.[COMPLETE_UPGRADE] !== undefined) this.withFullUpgrade.add(system);
    if (run.guarantees)
      this.guarantees.set(system, mergeGuarantees([{ guarantees: this.guarantees.get(system) }, run]));
    if (run.struck === undefined) return;
    const sums = this.struck.get(system) ?? {};
    for (const [name, count] of Object.entries(run.struck)) sums[name] = (sums[name] ?? 0) + count;
    this.struck.set(system, sums);
  }

  /** The gaps of the survey, the guarantees that no run has checked and the capabilities that no run has used, unless the tests accept that. */
  blindSpotsOf(...specs: readonly TestSpec[]): BlindSpot[] {
    const untested = this.gaps().map((gap) =>
      blindSpot(gap.name, `no run tested ${describeGaps([{ ...gap, isForAllRoles: false }])[0]}`),
    );
    const spots = specs.flatMap(({ system, accept = {} }) =>
      [...untested, ...this.uncheckedGuarantees(system), ...this.unusedCapabilities(system)].filter(
        (spot) => (reasonFor(spot.name, accept) ?? reasonForGroup(spot, accept)) === undefined,
      ),
    );
    return [...new Map(spots.map((spot) => [spot.text, spot])).values()];
  }

  /**
   * Whether strict mode rejects a test. The declarations of a built-in system are not the user's claims, so a campaign may check only
   * some. A fixed set of seeds has no survey, and may have gaps.
   */
  failsStrictMode(spec: TestSpec, hasSurvey: boolean): boolean {
    const spots = this.blindSpotsOf(spec).filter(({ name }) => hasSurvey || !name.startsWith('untested:'));
    return spec.strict === true && isPath(spec.system) && spots.length > 0;
  }

  private uncheckedGuarantees(system: string): BlindSpot[] {
    return Object.entries(this.guarantees.get(system) ?? {})
      .filter(([, isChecked]) => !isChecked)
      .map(([name]) => {
        const hint =
          name === 'majority-progress' && !this.struck.has(system)
            ? '; it needs the nemesis kill:restart=no'
            : '';
        return blindSpot(
          `unchecked-guarantee:${name}`,
          `${system} declares ${name}, ${NO_RUN_CHECKED}${hint}`,
        );
      });
  }

  private unusedCapabilities(system: string): BlindSpot[] {
    const counts = this.struck.get(system) ?? {};
    const unused = (prefix: string): string =>
      Object.keys(counts)
        .filter((name) => name.startsWith(prefix) && counts[name] === 0)
        .map((name) => `"${name.slice(prefix.length)}"`)
        .join(', ');
    const gaps = {
      leads: counts.leaderChanges === 0 && 'no run saw the leader change',
      members: counts.membershipChanges === 0 && 'no membership change completed',
      // An operation that ran but never succeeded is an unreached goal of its test.
      maintenance: unused(MAINTENANCE) && `no run tried ${unused(MAINTENANCE)}`,
      procedures: unused(PROCEDURE) && `no run completed ${unused(PROCEDURE)}`,
      toleratesWipes: counts.wipes === 0 && 'no wipe completed',
    };
    const spots = Object.entries(gaps).flatMap(([field, gap]) =>
      gap ? blindSpot(`unused-capability:${field}`, `${system} declares ${field}, but ${gap}`) : [],
    );
    if (counts.versionChanges === 0)
      spots.push(blindSpot('ineffective-fault:maintenance/upgrade', `no run upgraded a node of ${system}`));
    else if (counts.versionChanges !== undefined && !this.withFullUpgrade.has(system))
      spots.push(
        blindSpot(COMPLETE_UPGRADE, `no run upgraded every node of ${system}; raise --budget or --seeds`),
      );
    return spots;
  }
}
