import { didYouMean } from '../../../core/text/did-you-mean.ts';
import type { ServiceContext } from './context.ts';
import { type Data, type DataMap, entriesOf, isMap, positionOf } from './located.ts';
import { mapAt } from './merge.ts';
import { Settings } from './settings.ts';
import { isTrue } from './unsupported.ts';

/**
 * Returns the service whose network `service` shares through `network_mode`, if any. `all` is needed to resolve
 * container names.
 */
export function sharesNetworkOf(service: DataMap, all: DataMap): string | undefined {
  const [, kind, name] = /^(service|container):(.+)$/s.exec(String(service.network_mode)) ?? [];
  if (kind === 'service') return name;
  const hasName = (other: Data) => isMap(other) && other.container_name === name;
  return kind === undefined ? undefined : entriesOf(all).find(([, other]) => hasName(other))?.[0];
}

/** Whether a service uses host networking. */
export function usesHostNetwork(service: DataMap): boolean {
  return service.network_mode === 'host';
}

/** Maps each network of a service to the service's aliases on it. */
export function networksOf(
  service: Settings,
  { project, findings }: ServiceContext,
): Record<string, readonly string[]> {
  const mode = service.text('network_mode') || null;
  const networks = service.within('networks');
  const attached = entriesOf(networks.map);
  if (mode === 'none') return {};
  if (mode !== null && attached.length === 0) return { [mode]: [] };
  if (mode !== null)
    service.refuse('network_mode', `network_mode: ${mode} and networks are mutually exclusive; remove one`);
  const declared = mapAt(project, 'networks');
  const effective = attached.length === 0 ? [['default', null] as const] : attached;
  return Object.fromEntries(
    effective.map(([key, , place]) => {
      if (key !== 'default' && !Object.hasOwn(declared, key))
        findings.refuse(
          place,
          `unknown network ${key}${didYouMean(key, Object.keys(declared))}; declare it under networks:`,
        );
      return [nameOf(key, declared, findings), networks.within(key).texts('aliases')];
    }),
  );
}

/** Returns a network's real name. Several keys in the file may refer to the same network. */
function nameOf(key: string, declared: DataMap, findings: ServiceContext['findings']): string {
  const network = new Settings(declared[key], findings);
  const { external = false } = network.map;
  const name = network.text('name') ?? (isMap(external) ? String(external.name ?? key) : key);
  if (isMap(external) || isTrue(external))
    findings.note(
      positionOf(declared, key),
      `in a test, the network ${name} contains only the services of this project`,
    );
  return name;
}
