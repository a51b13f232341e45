import { findOptionError } from '../../text/unknown-option.ts';

/** An invalid call of `momus/test`. It ends the command with a usage error instead of failing the test. */
export class MisuseError extends TypeError {}

/** Throws a `MisuseError` for an option that `call` does not have. */
export function rejectUnknownOptions(
  call: string,
  options: unknown,
  validNames: readonly string[],
  suggestions?: Readonly<Record<string, string>>,
): void {
  const error = findOptionError(options, validNames, suggestions);
  if (error !== undefined) throw new MisuseError(`${call}: ${error}`);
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
