import { isIPv4, isIPv6, SocketAddress } from 'node:net';

/** One end of a connection or datagram. For a Unix socket, `address` is the path and `port` is 0. */
export interface Endpoint {
  readonly address: string;
  readonly port: number;
}

export const LOOPBACK = '127.0.0.1';
export const LOOPBACK6 = '::1';
export const ANY = '0.0.0.0';
export const ANY6 = '::';

/** The canonical form of an IP address, or undefined if it is invalid. An IPv4-mapped address becomes plain IPv4. */
export function plainAddress(text: string): string | undefined {
  if (isIPv4(text)) return text;
  const unscoped = text.split('%', 1)[0]!;
  if (!isIPv6(unscoped)) return undefined;
  const { address } = new SocketAddress({ address: unscoped, family: 'ipv6' });
  return address.startsWith('::ffff:') && isIPv4(address.slice(7)) ? address.slice(7) : address;
}

export function isVersion6(address: string): boolean {
  return address.includes(':');
}

export function isLoopback(address: string): boolean {
  return address.startsWith('127.') || address === LOOPBACK6;
}

/** An address as an IPv6 socket reports it: IPv4 becomes IPv4-mapped. */
export function mapped(address: string): string {
  return isVersion6(address) ? address : `::ffff:${address}`;
}

export function isMulticast(address: string): boolean {
  if (isVersion6(address)) return address.startsWith('ff');
  const first = Number(address.split('.', 1)[0]);
  return first >= 224 && first < 240;
}

/** The address of the machine with this index: 10.0.0.1, 10.0.0.2 and so on. */
export function addressOf(number: number): string {
  const host = number + 1;
  return `10.0.${host >> 8}.${host & 255}`;
}

/** Whether this is a broadcast address. Every simulated interface has a prefix of 16 bits. */
export function isBroadcast(address: string): boolean {
  return address.endsWith('.255.255');
}

/** Whether the address belongs to the simulated network, even if no machine has it. */
export function isNearby(address: string): boolean {
  return address.startsWith('10.0.');
}
