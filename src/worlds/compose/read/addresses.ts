import { isIPv4 } from 'node:net';
import type { Findings } from './findings.ts';
import { type DataMap, entriesOf } from './located.ts';
import { mapAt } from './merge.ts';
import { Settings } from './settings.ts';

/** A range of IPv4 addresses, as numbers. */
interface Range {
  readonly first: number;
  readonly last: number;
}

/** Gives containers their IPv4 addresses, as Docker does: a static address, or else the first free one in the network's subnet. */
export class AddressPlan {
  private readonly networks: Settings;
  private readonly findings: Findings;
  /** The static addresses of all services, which are never handed out. */
  private readonly reserved: ReadonlySet<string | null>;
  /** The container that has each address. */
  private readonly owners = new Map<string, string>();

  constructor(project: DataMap, services: readonly DataMap[], findings: Findings) {
    this.networks = new Settings(project.networks, findings);
    this.findings = findings;
    this.reserved = new Set(
      services.flatMap((service) => this.attachmentsOf(service).map(([, each]) => each.text('ipv4_address'))),
    );
  }

  /** Assigns the addresses of one container of a service, the static ones first. */
  assign(container: string, service: DataMap): string[] {
    const attachments = this.attachmentsOf(service);
    const isStatic = ([, attachment]: (typeof attachments)[number]) => Boolean(attachment.map.ipv4_address);
    return attachments
      .toSorted((a, b) => Number(isStatic(b)) - Number(isStatic(a)))
      .flatMap(([network, attachment]) => {
        const address = attachment.text('ipv4_address') || this.freeAddressIn(network);
        if (address === undefined) return [];
        const owner = this.owners.get(address);
        if (!isIPv4(address))
          attachment.refuse('ipv4_address', `ipv4_address: ${address} is not an IPv4 address`);
        else if (owner !== undefined)
          attachment.refuse(
            'ipv4_address',
            `ipv4_address: both ${owner} and ${container} would have ${address}`,
          );
        this.owners.set(address, container);
        return address;
      });
  }

  private attachmentsOf(service: DataMap): (readonly [network: string, attachment: Settings])[] {
    if (service.network_mode) return [];
    const attached = entriesOf(mapAt(service, 'networks'));
    const effective = attached.length === 0 ? [['default', null] as const] : attached;
    return effective.map(([network, settings]) => [network, new Settings(settings, this.findings)]);
  }

  /** Undefined if the network has no IPv4 subnet. */
  private freeAddressIn(network: string): string | undefined {
    const ipam = this.networks.within(network).within('ipam');
    const pools = ipam.each('config').filter((pool) => /^[^:]+$/.test(pool.text('subnet') ?? ''));
    for (const pool of pools) {
      const subnet = rangeAt(pool, 'subnet');
      const range = pool.map.ip_range ? rangeAt(pool, 'ip_range') : subnet;
      if (subnet === undefined || range === undefined) return undefined;
      const first = Math.max(range.first, subnet.first + 1);
      const excluded = [
        pool.text('gateway') ?? textOf(first),
        ...Object.values(pool.record('aux_addresses')),
      ];
      for (let number = first; number <= Math.min(range.last, subnet.last - 1); number++) {
        const address = textOf(number);
        if (!excluded.includes(address) && !this.reserved.has(address) && !this.owners.has(address))
          return address;
      }
    }
    if (pools.length > 0)
      ipam.refuse('config', `the subnet of the network ${network} has no free address left`);
    return undefined;
  }
}

/** Reads a range such as `10.5.0.0/16`. */
function rangeAt(pool: Settings, name: string): Range | undefined {
  const text = pool.text(name) ?? '';
  const [, address = '', bits] = /^(.*)\/([12]?\d|3[0-2])$/.exec(text) ?? [];
  if (!isIPv4(address))
    return void pool.refuse(name, `${name}: expected a range such as 10.5.0.0/16, not ${text}`);
  const number = address.split('.').reduce((sum, byte) => 256 * sum + Number(byte), 0);
  const size = 2 ** (32 - Number(bits));
  const first = number - (number % size);
  return { first, last: first + size - 1 };
}

function textOf(address: number): string {
  return [24, 16, 8, 0].map((shift) => (address >>> shift) & 255).join('.');
}
