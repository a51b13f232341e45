import type { Nemesis } from '../../../nemeses/nemesis.ts';
import { ON } from '../../../nemeses/shared/events.ts';
import { UsageError } from '../errors/usage-error.ts';
import { own } from '../world/own.ts';
import type { AnyParameterValues } from '../world/parameters.ts';
import { formatPlain } from './nemesis-text.ts';
import { type PlainParameters, readPlainParameters } from './plain-parameters.ts';

/**
 * Parses the parameters of a nemesis. In addition to its declared parameters, every nemesis accepts:
 * - `hosts`: the target hosts.
 * - `between`: the target links between two hosts, returned as `links`.
 * - `on`: the events that trigger its faults, returned as `aimedAt`.
 */
export function readNemesisParameters(nemesis: Nemesis, given: PlainParameters): AnyParameterValues {
  const { on, ...rest } = given;
  if (on === undefined || own(nemesis.parameters, 'on') !== undefined) return readWithTargets(nemesis, given);
  const events = readPlainParameters({ on: ON }, { on }, `nemesis ${nemesis.name}`).on;
  if (events.length === 0)
    throw new UsageError(`nemesis ${nemesis.name}: the parameter "on" is empty; name at least one event`);
  return { ...readWithTargets(nemesis, rest), aimedAt: events };
}

function readWithTargets(nemesis: Nemesis, given: PlainParameters): AnyParameterValues {
  const where = `nemesis ${nemesis.name}`;
  const { hosts, between, ...rest } = given;
  if (rest.process !== undefined && own(nemesis.parameters, 'process') === undefined)
    throw new UsageError(
      `${where}: only kill and pause can target one process, because the processes of a node share its network, disk and clock; use "hosts" to choose nodes`,
    );
  // If the nemesis declares its own `between`, that meaning applies, unless the value names a link such as `a/b`.
  const declaresBetween = own(nemesis.parameters, 'between') !== undefined;
  const links =
    between === undefined || (declaresBetween && !formatPlain(between).includes('/'))
      ? undefined
      : formatPlain(between);
  const declared = links === undefined && between !== undefined ? { ...rest, between } : rest;
  if (hosts !== undefined && links !== undefined)
    throw new UsageError(
      `${where}: faults hit either hosts or the links between them; set only one of the two`,
    );
  const values = readPlainParameters(nemesis.parameters, declared, where);
  if (hosts !== undefined) return { ...values, hosts: formatPlain(hosts) };
  if (links === undefined) return values;
  if (![...nemesis.uses(values)].some((kind) => kind.startsWith('network/')))
    throw new UsageError(
      `${where}: between=${links}: this nemesis targets hosts, not the links between them; use the parameter "hosts" instead`,
    );
  const takesList = own(nemesis.parameters, 'between')?.type === 'choices';
  return { ...values, ...(takesList && { between: ['nodes'] }), links };
}

/** Converts parameters back to their names in a spec: `links` to `between`, and `aimedAt` to `on`. */
export function withPlaces({ links, aimedAt, ...parameters }: PlainParameters): PlainParameters {
  return {
    ...parameters,
    ...(links !== undefined && { between: links }),
    ...(aimedAt !== undefined && { on: aimedAt }),
  };
}
