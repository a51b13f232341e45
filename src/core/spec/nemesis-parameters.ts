import type { Nemesis } from '../../../nemeses/nemesis.ts';
import { UsageError } from '../errors/usage-error.ts';
import { own } from '../world/own.ts';
import type { AnyParameterValues } from '../world/parameters.ts';
import { formatPlain } from './nemesis-text.ts';
import { type PlainParameters, readPlainParameters } from './plain-parameters.ts';

/**
 * Reads the parameters of a nemesis: those that it declares, and the place of its faults, which every nemesis takes: `hosts`, or
 * `between` for the links of two hosts, which are `links` among the values.
 */
export function readNemesisParameters(nemesis: Nemesis, given: PlainParameters): AnyParameterValues {
  const where = `nemesis ${nemesis.name}`;
  const { hosts, between, ...others } = given;
  // What it declares itself means what it says there, unless two hosts are named.
  const isOwn = own(nemesis.parameters, 'between') !== undefined;
  const links =
    between === undefined || (isOwn && !formatPlain(between).includes('/'))
      ? undefined
      : formatPlain(between);
  const declared = links === undefined && between !== undefined ? { ...others, between } : others;
  if (hosts !== undefined && links !== undefined)
    throw new UsageError(
      `${where}: faults hit either hosts or the links between them; set only one of the two`,
    );
  const values = readPlainParameters(nemesis.parameters, declared, where);
  if (hosts !== undefined) return { ...values, hosts: formatPlain(hosts) };
  if (links === undefined) return values;
  if (![...nemesis.uses(values)].some((kind) => kind.startsWith('network/')))
    throw new UsageError(
      `${where}: between=${links}: its faults hit hosts, not the links between them; use hosts`,
    );
  return { ...values, ...(isOwn && { between: ['nodes'] }), links };
}

/** The parameters as a spec has them, where `links` are called `between`. */
export function withPlaces({ links, ...parameters }: PlainParameters): PlainParameters {
  return links === undefined ? parameters : { ...parameters, between: links };
}
