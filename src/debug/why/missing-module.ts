import { UsageError } from '../../core/errors/usage-error.ts';
import type { Outcome } from '../../core/spec/outcome.ts';
import { isError } from '../../findings/failure.ts';

const MISSING = /(?:Cannot find (?:package|module)|No module named) '([^']+)'/;

/** Throws a `UsageError` if a run failed only because of a missing package or file, which no moment of the run caused. */
export function throwIfModuleMissing({ verdicts }: Pick<Outcome, 'verdicts'>): void {
  const anomalies = verdicts.flatMap((verdict) => verdict.anomalies);
  if (!anomalies.every(({ kind }) => isError(kind))) return;
  const name = anomalies
    .map(({ message, error = message }) => MISSING.exec(error)?.[1])
    .find((match) => match !== undefined);
  if (name === undefined) return;
  throw new UsageError(
    `the run failed because "${name}" is missing, which does not depend on the seed: install or add it, and test again`,
  );
}
