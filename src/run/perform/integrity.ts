import type { Verdict } from '../../../checkers/checker.ts';
import type { TestSpec } from '../../core/spec/test-spec.ts';
import { printable } from '../../core/text/in-quotes.ts';
import { semanticsOf } from '../../core/world/semantics.ts';
import type { IntegrityResult, World } from '../../core/world/world.ts';

/** The integrity checks of one run. */
export interface Integrity {
  /** Runs the checks; undefined if there are none. */
  readonly check: (() => Promise<void>) | undefined;
  /** The verdict, once the checks have run. */
  readonly verdicts: readonly Verdict[];
}

/** Prepares the integrity checks of a world's servers. Their results are not part of the history. */
export function integrityOf({ checkIntegrity }: World, spec: TestSpec): Integrity {
  const verdicts: Verdict[] = [];
  if (checkIntegrity === undefined || semanticsOf(spec).skipsIntegrity) return { check: undefined, verdicts };
  return { check: async () => void verdicts.push(integrityVerdict(await checkIntegrity())), verdicts };
}

/** A finding is a violation, and a check that could not be completed is a blind spot. */
export function integrityVerdict(results: readonly IntegrityResult[]): Verdict {
  const anomalies = results.flatMap(({ name, violation }) =>
    violation === undefined
      ? []
      : [
          {
            kind: 'corrupt-state',
            message: printable(`The integrity check "${name}" failed: ${violation}`),
            ops: [],
          },
        ],
  );
  const vacuous = results.flatMap(({ name, error }) =>
    error === undefined ? [] : [printable(`the integrity check "${name}" could not be completed: ${error}`)],
  );
  const counts = { passed: results.length - anomalies.length - vacuous.length };
  return { checker: 'integrity', valid: anomalies.length === 0, anomalies, counts, vacuous };
}
