import type { Checker, Verdict } from '../checker.ts';
import { runChecker, undecided } from '../compose.ts';

/** One interpretation of an ambiguous history. */
export interface Reading {
  /** Description of the kind of object. */
  readonly what: string;
  readonly checker: Checker;
  /** The command-line flags that select this interpretation. */
  readonly flags: string;
}

/** Checks a history under two interpretations. If they disagree, the verdict is `unknown` and describes both. */
export function checkBothInterpretations(primary: Reading, alternative: Reading): Checker {
  return {
    name: primary.checker.name,
    about: `${primary.checker.about}; or: ${alternative.checker.about}`,
    check(history, options) {
      const [first, second] = [primary, alternative].map(({ checker }) =>
        runChecker(checker, history, options),
      );
      if (first!.valid === second!.valid) return first!;
      const [as, or] = [describeOutcome(primary, first!), describeOutcome(alternative, second!)];
      return undecided(primary.checker, `this can be read in two ways: ${as}; ${or}`);
    },
  };
}

function describeOutcome({ what, flags }: Reading, { valid, anomalies }: Verdict): string {
  const verdict =
    valid === true ? 'valid' : valid === false ? `invalid (${anomalies[0]?.kind})` : 'undecided';
  return `as ${what} it is ${verdict}, which ${flags} asks for`;
}
