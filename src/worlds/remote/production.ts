import { BlockList, isIP } from 'node:net';

/** Private and loopback networks (RFC 1918, 6598, 3927, 4193, 4291). */
const PRIVATE = new BlockList();
for (const [net, prefix] of [
  ['10.0.0.0', 8],
  ['172.16.0.0', 12],
  ['192.168.0.0', 16],
  ['100.64.0.0', 10],
  ['169.254.0.0', 16],
  ['127.0.0.0', 8],
] as const)
  PRIVATE.addSubnet(net, prefix);
for (const [net, prefix] of [
  ['fc00::', 7],
  ['fe80::', 10],
  ['::1', 128],
] as const)
  PRIVATE.addSubnet(net, prefix, 'ipv6');

/**
 * Returns a reason to suspect that a host is in production, or undefined. `names` are its host names, addresses and
 * other identifiers.
 */
export function productionSign(names: readonly string[]): string | undefined {
  for (const name of names) {
    if (/(^|[^a-z])(prod|live)(?![a-z]*test)/i.test(name)) return `the name ${name} looks like production`;
    const version = isIP(name);
    if (version !== 0 && !PRIVATE.check(name, version === 6 ? 'ipv6' : 'ipv4'))
      return `${name} is a public address`;
  }
  return undefined;
}
