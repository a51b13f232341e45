import { didYouMean } from '../../text/did-you-mean.ts';

/** An invalid call of `momus/test`. It ends the command with a usage error instead of failing the test. */
export class MisuseError extends TypeError {}

/** Rejects an option that `call` does not have, because it would have no effect. `suggestions` maps other tools' option names to advice. */
export function rejectUnknownOptions(
  call: string,
  options: unknown,
  validNames: readonly string[],
  suggestions: Readonly<Record<string, string>> = {},
): void {
  if (typeof options !== 'object' || options === null || Array.isArray(options))
    throw new MisuseError(`${call}: the options must be an object, as in { ${validNames[0]}: ... }`);
  const unknown = Object.keys(options).find((name) => !validNames.includes(name));
  if (unknown === undefined) return;
  const advice = Object.hasOwn(suggestions, unknown)
    ? ` (${suggestions[unknown]})`
    : didYouMean(unknown, validNames);
  const all =
    validNames.length === 1
      ? `only option is ${validNames[0]}`
      : `options are ${validNames.slice(0, -1).join(', ')} and ${validNames.at(-1)}`;
  throw new MisuseError(`${call}: unknown option ${unknown}${advice}; the ${all}`);
}

/** Returns the result of `read`, which validates the arguments of a tool. A `MisuseError` is passed to `report` before it is thrown. */
export function validated<T>(report: (error: Error) => void, read: () => T): T {
  try {
    return read();
  } catch (error) {
    if (error instanceof MisuseError) report(error);
    throw error;
  }
}
