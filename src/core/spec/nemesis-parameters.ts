import type { Nemesis } from '../../../nemeses/nemesis.ts';
import { ON } from '../../../nemeses/shared/events.ts';
import { UsageError } from '../errors/usage-error.ts';
import { own } from '../world/own.ts';
import type { AnyParameterValues } from '../world/parameters.ts';
import { formatPlain } from './nemesis-text.ts';
import { type PlainParameters, readPlainParameters } from './plain-parameters.ts';

/**
 * Reads the parameters of a nemesis: those that it declares, and the place of its faults, which every nemesis takes: `hosts`, or
 * `between` for the links of two hosts, which are `links` among the values. Every nemesis also takes `on`, which is `aimedAt` there.
 */
export function readNemesisParameters(nemesis: Nemesis, given: PlainParameters): AnyParameterValues {
  const { on, ...others } = given;
  if (on === undefined || own(nemesis.parameters, 'on') !== undefined) return readWithPlaces(nemesis, given);
  const events = readPlainParameters({ on: ON }, { on }, `nemesis ${nemesis.name}`).on;
  if (events.length === 0)
    throw new UsageError(`nemesis ${nemesis.name}: on is empty; name at least one event`);
  return { ...readWithPlaces(nemesis, others), aimedAt: events };
}

function readWithPlaces(nemesis: Nemesis, given: PlainParameters): AnyParameterValues {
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

/** The parameters as a spec has them, where `links` are called `between`, and `aimedAt` is called `on`. */
export function withPlaces({ links, aimedAt, ...parameters }: PlainParameters): PlainParameters {
  return {
    ...parameters,
    ...(links !== undefined && { between: links }),
    ...(aimedAt !== undefined && { on: aimedAt }),
  };
}
