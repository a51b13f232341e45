import { UsageError } from '../../../core/errors/usage-error.ts';

/** Throws a `UsageError` that explains why a run cannot become a script. */
export function throwUnscriptable(why: string): never {
  throw new UsageError(`cannot generate a script for this run: ${why}`);
}
