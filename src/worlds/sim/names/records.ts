import type { NodeId } from '../../../core/faults/fault.ts';
import { own } from '../../../core/world/own.ts';
import { isVersion6, plainAddress } from '../sockets/address.ts';
import type { HostNames } from './host-names.ts';
import { SERVICES } from './services.ts';

/** The TTL of all records, in seconds. */
export const TTL_SECONDS = 60;

/** A DNS record. */
export type NameRecord =
  | { readonly type: 'A' | 'AAAA' | 'PTR'; readonly data: string }
  | { readonly type: 'SRV'; readonly data: ServiceRecord };

/** The data of an SRV record. */
export interface ServiceRecord {
  readonly priority: number;
  readonly weight: number;
  readonly port: number;
  readonly target: string;
}

/** All records of a name, as the machine `requester` sees them. Returns null if the name does not exist. */
export function recordsOf(names: HostNames, name: string, requester: NodeId): readonly NameRecord[] | null {
  const address = parseReverseName(name);
  if (address !== null) {
    const data = names.nameOf(address, requester);
    return data === undefined ? null : [{ type: 'PTR', data }];
  }
  const records = name.startsWith('_')
    ? servicesOf(names, name, requester)
    : names
        .lookup(name, requester)
        .map((data): NameRecord => ({ type: isVersion6(data) ? 'AAAA' : 'A', data }));
  return records.length > 0 ? records : null;
}

/** The SRV records of `_service._proto.name`. Each host of `name` is assumed to offer the service on its well-known port. */
function servicesOf(names: HostNames, name: string, requester: NodeId): readonly NameRecord[] {
  const [, service = '', machine = ''] = /^_([^.]+)\._(?:tcp|udp)\.(.+)$/i.exec(name) ?? [];
  const port = own(SERVICES, service.toLowerCase());
  if (port === undefined) return [];
  return names
    .targets(machine, requester)
    .map((target) => ({ type: 'SRV', data: { priority: 0, weight: 0, port, target } }));
}

/** Parses a reverse-lookup name such as `2.0.0.10.in-addr.arpa` to its address. Returns null for any other name. */
function parseReverseName(name: string): string | null {
  const [, labels = '', family] = /^(.*)\.(in-addr|ip6)\.arpa\.?$/i.exec(name) ?? [];
  if (family === undefined) return null;
  const parts = labels.split('.').reverse();
  const text = family.toLowerCase() === 'ip6' ? parts.join('').replace(/.{4}(?=.)/g, '$&:') : parts.join('.');
  return plainAddress(text) ?? '';
}

/** The reverse-lookup name of an address. */
export function reverseName(address: string): string {
  if (!isVersion6(address)) return `${address.split('.').reverse().join('.')}.in-addr.arpa`;
  const [before = [], after = []] = address
    .split('::')
    .map((part) => part.split(':').filter((group) => group !== ''));
  const missing = 8 - before.length - after.length;
  const groups = [...before, ...Array.from({ length: missing }, () => '0'), ...after];
  const digits = groups.map((group) => group.padStart(4, '0')).join('');
  return `${[...digits].reverse().join('.')}.ip6.arpa`;
}
