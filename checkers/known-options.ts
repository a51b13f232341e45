import { UsageError } from '../src/core/errors/usage-error.ts';
import { findOptionError } from '../src/core/text/unknown-option.ts';
import type { Deadline } from './deadline.ts';

/** Throws if the options of `factory` have an unknown name. The compiler checks that `known` is complete. */
export function requireKnownOptions<Options extends object>(
  factory: string,
  options: Options,
  known: Record<keyof NoInfer<Options>, 0>,
): void {
  const error = findOptionError(options, Object.keys(known));
  if (error !== undefined) throw new UsageError(`${factory}: ${error}`);
}

/** Throws if `factory` was given an argument, because it would have no effect. */
export function requireNoOptions(factory: string, options: unknown): void {
  if (options !== undefined) throw new UsageError(`${factory}: this checker has no options`);
}

/** Throws unless `values` has a number under each of `names`. No comparison with a missing number finds a violation. */
export function requireNumbers<Values>(
  factory: string,
  values: Values,
  ...names: (keyof Values & string)[]
): void {
  const wrong = names.find((name) => typeof values[name] !== 'number' || Number.isNaN(values[name]));
  if (wrong !== undefined) throw new UsageError(`${factory}: ${wrong} must be a number`);
}

/** Throws if a deadline has an unknown field, or no bound. It may be one of the liveness guarantees that a workload gets. */
export function requireDeadline(factory: string, deadline: Deadline | undefined): void {
  if (deadline === undefined) return;
  const call = `the deadline of ${factory}`;
  const guarantee = { property: 0, given: 0, isUnbounded: 0 } as const;
  const known = { within: 0, tolerates: 0, ...(Object.hasOwn(deadline, 'property') && guarantee) } as const;
  requireKnownOptions(call, deadline, known);
  requireNumbers(call, deadline, 'within');
}
