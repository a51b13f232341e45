import { blindSpot } from '../../../checkers/blind-spot.ts';
import type { BlindSpot } from '../../../checkers/checker.ts';
import { reasonFor } from '../../core/spec/accept.ts';
import { type Evidence, mergeGuarantees } from '../../core/spec/blind-spots.ts';
import type { TestSpec } from '../../core/spec/test-spec.ts';
import { isPath } from '../user-files/user-module.ts';

/** Tracks, for each system of a campaign, which declared guarantees any run has checked. */
export class GuaranteeCoverage {
  readonly bySystem = new Map<string, Readonly<Record<string, boolean>>>();

  add({ system }: TestSpec, run: Evidence): void {
    if (run.guarantees)
      this.bySystem.set(system, mergeGuarantees([{ guarantees: this.bySystem.get(system) }, run]));
  }

  /** The guarantees of a test's system that no run has checked, unless the test accepts that. */
  blindSpotsOf({ system, accept = {} }: TestSpec): BlindSpot[] {
    return Object.entries(this.bySystem.get(system) ?? {})
      .filter(([, isChecked]) => !isChecked)
      .map(([name]) => {
        const hint = name === 'majority-progress' ? '; it needs the nemesis kill:restart=no' : '';
        return blindSpot(
          `unchecked-guarantee:${name}`,
          `${system} declares ${name}, but no run checked it${hint}`,
        );
      })
      .filter(({ name }) => reasonFor(name, accept) === undefined);
  }

  /** Whether strict mode rejects a test. The guarantees of a built-in system are not the user's claims, so a campaign may check only some. */
  failsStrictMode(spec: TestSpec): boolean {
    return spec.strict === true && isPath(spec.system) && this.blindSpotsOf(spec).length > 0;
  }
}
