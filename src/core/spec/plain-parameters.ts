import { UsageError } from '../errors/usage-error.ts';
import { formatDuration } from '../world/nanos.ts';
import { own } from '../world/own.ts';
import {
  type AnyParameterValues,
  type Parameters,
  type ParameterValues,
  readParameters,
} from '../world/parameters.ts';

/** The value of a parameter as a spec holds it. */
export type PlainParameter = string | number | boolean | readonly string[];
export type PlainParameters = Readonly<Record<string, PlainParameter>>;

/** Parses a spec's parameters. A duration needs a unit, since a user who writes 5 does not mean nanoseconds. */
export function readPlainParameters<P extends Parameters>(
  declared: P,
  given: PlainParameters,
  where: string,
): ParameterValues<P> {
  for (const [name, value] of Object.entries(given)) {
    if (own(declared, name)?.type === 'duration' && typeof value === 'number' && value !== 0)
      throw new UsageError(`${where}: ${name}: ${value} needs a unit; write ${value}s, ${value}ms ...`);
  }
  return readParameters(declared, given, where);
}

/** Formats parameter values as a user would write them, so that a stored spec looks hand-written. */
export function plainParameters(declared: Parameters, values: AnyParameterValues): PlainParameters {
  return Object.fromEntries(
    Object.entries(values).flatMap(([name, value]) => {
      const parameter = own(declared, name);
      if (parameter?.omitsDefault && value === parameter.default) return [];
      return [[name, parameter?.type === 'duration' ? formatDuration(value as number) : value]];
    }),
  );
}
