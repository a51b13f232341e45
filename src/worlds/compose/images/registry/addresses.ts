import { readFileSync } from 'node:fs';
import { BlockList, isIP } from 'node:net';
import { homedir } from 'node:os';
import { join } from 'node:path';
import { DOCKER_HUB } from '../reference.ts';

/** Settings of the Docker engine, also of one that an ordinary user runs. */
const ENGINE_SETTINGS = ['/etc/docker/daemon.json', join(homedir(), '.config/docker/daemon.json')];

/** Addresses at which a registry may answer, the best first: without encryption only on this machine, or where the user has asked Docker for that. */
export function addressesOf(registry: string, insecure = insecureRegistries()): readonly string[] {
  const host = registry === DOCKER_HUB ? 'registry-1.docker.io' : registry;
  const isOpen = isLoopback(new URL(`https://${host}`).hostname) || insecure.some((one) => covers(one, host));
  return [`https://${host}`, ...(isOpen ? [`http://${host}`] : [])];
}

/** Whether a host is this machine itself. */
function isLoopback(hostname: string): boolean {
  return hostname === 'localhost' || hostname === '[::1]' || /^127(\.\d+){3}$/.test(hostname);
}

/** The registries that the engine may use without encryption: `registry:5000`, `10.1.0.0/16`. */
function insecureRegistries(): readonly string[] {
  return ENGINE_SETTINGS.flatMap((file) => {
    try {
      const { 'insecure-registries': names = [] } = JSON.parse(readFileSync(file, 'utf8'));
      return Array.isArray(names) ? names.map(String) : [];
    } catch {
      return [];
    }
  });
}

function covers(entry: string, host: string): boolean {
  const [network = '', prefix] = entry.split('/');
  if (prefix === undefined) return entry === host;
  const { hostname } = new URL(`https://${host}`);
  const address = hostname.replace(/^\[|\]$/g, '');
  const family = isIP(address) === 6 ? 'ipv6' : 'ipv4';
  if (isIP(address) === 0 || isIP(network) !== isIP(address)) return false;
  const networks = new BlockList();
  networks.addSubnet(network, Number(prefix), family);
  return networks.check(address, family);
}
