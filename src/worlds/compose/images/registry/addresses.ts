import { readFileSync } from 'node:fs';
import { BlockList, isIP } from 'node:net';
import { homedir } from 'node:os';
import { join } from 'node:path';
import { DOCKER_HUB } from '../reference.ts';

/** The directory for the user's configuration files. */
export function configHome(): string {
  return process.env.XDG_CONFIG_HOME || join(homedir(), '.config');
}

/** The base URLs of the mirrors to try before a registry. Docker's `registry-mirrors` apply only to Docker Hub. */
export function mirrorsOf(registry: string): readonly URL[] {
  const mirrors = registry === DOCKER_HUB ? engineSetting('registry-mirrors') : [];
  return mirrors
    .filter((mirror) => /^https?:\/\//.test(mirror) && URL.canParse(mirror))
    .map((mirror) => new URL(mirror));
}

/**
 * Returns the base URLs to try for a registry, in order. Plain HTTP is allowed only on loopback and for Docker's
 * `insecure-registries`.
 */
export function addressesOf(
  registry: string,
  insecure = engineSetting('insecure-registries'),
): readonly string[] {
  const host = registry === DOCKER_HUB ? 'registry-1.docker.io' : registry;
  const allowsHttp =
    isLoopback(new URL(`https://${host}`).hostname) || insecure.some((entry) => covers(entry, host));
  return [`https://${host}`, ...(allowsHttp ? [`http://${host}`] : [])];
}

/** Whether a host name is a loopback address. */
export function isLoopback(hostname: string): boolean {
  return hostname === 'localhost' || hostname === '[::1]' || /^127(\.\d+){3}$/.test(hostname);
}

/** Reads a list setting from the `daemon.json` of a rootless, desktop or system-wide Docker engine. */
function engineSetting(name: string): readonly string[] {
  const directories = [join(configHome(), 'docker'), join(homedir(), '.docker'), '/etc/docker'];
  return directories.flatMap((directory) => {
    try {
      const names = JSON.parse(readFileSync(join(directory, 'daemon.json'), 'utf8'))[name];
      return Array.isArray(names) ? names.map(String) : [];
    } catch {
      return [];
    }
  });
}

/** Whether an entry such as `registry:5000` or `10.1.0.0/16` matches a host. */
export function covers(entry: string, host: string): boolean {
  const [network = '', prefix] = entry.split('/');
  if (prefix === undefined) return entry === host;
  const { hostname } = new URL(`https://${host}`);
  const address = hostname.replace(/^\[|\]$/g, '');
  const family = isIP(address) === 6 ? 'ipv6' : 'ipv4';
  if (isIP(address) === 0 || isIP(network) !== isIP(address) || !/^\d+$/.test(prefix)) return false;
  const networks = new BlockList();
  networks.addSubnet(network, Number(prefix), family);
  return networks.check(address, family);
}
