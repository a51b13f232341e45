import type { UnsyncedFate } from '../../faults/fault.ts';
import { didYouMean } from '../../text/did-you-mean.ts';
import { MisuseError } from './options.ts';
import { shown } from './promises.ts';

/** The valid values of `UnsyncedFate`. */
export const FATES: readonly string[] = Object.keys({
  lost: 0,
  prefix: 0,
  torn: 0,
  subset: 0,
} satisfies Record<UnsyncedFate, 0>);

/** Rejects extra arguments, which `call` would ignore. Undefined is allowed, since a wrapper may forward an omitted optional argument. */
export function rejectExtraArguments(call: string, rest: readonly unknown[]): void {
  const extra = rest.find((argument) => argument !== undefined);
  if (extra !== undefined) throw new MisuseError(`${call}: unexpected argument ${formatArgument(extra)}`);
}

/** Rejects an optional argument that is not one of `choices`. */
export function requireOneOf(
  call: string,
  parameter: string,
  value: unknown,
  choices: readonly string[],
): void {
  if (value === undefined || value === null || choices.includes(value as string)) return;
  const [inner] = typeof value === 'object' ? Object.values(value) : [value];
  const hint = typeof inner === 'string' ? didYouMean(inner, choices) : '';
  const all = choices.map((choice) => `'${choice}'`).join(', ');
  throw new MisuseError(`${call}: ${parameter} must be one of ${all}; got ${formatArgument(value)}${hint}`);
}

/** Rejects host names that are not strings, such as a host object or a list. */
export function requireHostNames(call: string, ...names: readonly unknown[]): void {
  const invalid = names.find((name) => name !== undefined && typeof name !== 'string');
  if (invalid !== undefined)
    throw new MisuseError(
      `${call}: expected the name of a host; got ${Array.isArray(invalid) ? 'a list' : typeof invalid}`,
    );
}

function formatArgument(value: unknown): string {
  return typeof value === 'string' ? `'${value}'` : shown(value);
}
