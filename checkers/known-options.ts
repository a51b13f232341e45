import { UsageError } from '../src/core/errors/usage-error.ts';
import { didYouMean } from '../src/core/text/did-you-mean.ts';

/** Throws if the options of `factory` have an unknown name, which could switch a check off. The compiler checks that `known` is complete. */
export function requireKnownOptions<Options extends object>(
  factory: string,
  options: Options,
  known: Record<keyof NoInfer<Options>, 0>,
): void {
  const unknown = Object.keys(options).find((name) => !Object.hasOwn(known, name));
  if (unknown === undefined) return;
  const names = Object.keys(known);
  const hint = didYouMean(unknown, names) || `; its options are ${names.join(', ')}`;
  throw new UsageError(`${factory}() has no option "${unknown}"${hint}`);
}
