import { didYouMean } from '../../text/did-you-mean.ts';

/** An invalid call of `momus/test`. It ends the command with a usage error instead of failing the test. */
export class MisuseError extends TypeError {}

/** Rejects an option that `call` does not have, because it would have no effect. `instead` maps other tools' option names to advice. */
export function refuseUnknownOptions(
  call: string,
  given: unknown,
  known: readonly string[],
  instead: Readonly<Record<string, string>> = {},
): void {
  if (typeof given !== 'object' || given === null || Array.isArray(given))
    throw new MisuseError(`${call}: the options must be an object, as in { ${known[0]}: ... }`);
  const unknown = Object.keys(given).find((name) => !known.includes(name));
  if (unknown === undefined) return;
  const advice = Object.hasOwn(instead, unknown) ? ` (${instead[unknown]})` : didYouMean(unknown, known);
  const all =
    known.length === 1 ? `is ${known[0]}` : `are ${known.slice(0, -1).join(', ')} and ${known.at(-1)}`;
  throw new MisuseError(`${call}: there is no option ${unknown}${advice}; there ${all}`);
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
