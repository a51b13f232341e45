import { UsageError } from '../../core/errors/usage-error.ts';
import { didYouMean } from '../../core/text/did-you-mean.ts';
import { inQuotes } from '../../core/text/in-quotes.ts';

/** Returns `name` if it is one of `choices`. Otherwise throws a `UsageError` that starts with `flag`. */
export function choose<T extends string>(name: string, choices: readonly T[], flag: string): T {
  const found = choices.find((choice) => choice === name);
  if (found !== undefined) return found;
  throw new UsageError(
    `${flag}: unknown value ${inQuotes(name)}${didYouMean(name, choices)}; choose from ${choices.join(', ')}`,
  );
}
