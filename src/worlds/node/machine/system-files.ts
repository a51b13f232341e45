import { rootCertificates } from 'node:tls';
import { NAME_SERVER } from '../../sim/names/name-server.ts';
import type { NetworkStack } from '../../sim/sockets/network-stack.ts';
import { USER_NAME } from '../bindings/process/credentials.ts';
import { USER } from '../files/permissions.ts';

/** Settings with which programs ask the name server of their machine. */
export const RESOLVER_SETTINGS = `nameserver ${NAME_SERVER}\noptions ndots:0\n`;

/** Names of further users and groups, besides root and the one as which programs run. */
interface OtherNames {
  readonly users?: readonly string[];
  readonly groups?: readonly string[];
}

/** The files in which programs look up users and groups. All but root are the one user that there is. */
export function accountFiles(
  name: string,
  home: string,
  { users = [], groups = [] }: OtherNames = {},
): Readonly<Record<string, string>> {
  const user = (one: string) => `${one}:x:${USER}:${USER}:${one}:${home}:/bin/sh\n`;
  const group = (one: string) => `${one}:x:${USER}:\n`;
  return {
    '/etc/passwd': `root:x:0:0:root:/root:/bin/sh\n${[name, ...users].map(user).join('')}`,
    '/etc/group': `root:x:0:\n${[name, ...groups].map(group).join('')}`,
  };
}

/** Files of the operating system that programs read on a machine which has only simulated ones: functions that make their texts, by their paths. */
export function systemFiles({ name, names }: NetworkStack): Readonly<Record<string, () => string>> {
  const accounts = accountFiles(USER_NAME, '/home');
  return {
    '/etc/group': () => accounts['/etc/group']!,
    '/etc/hostname': () => `${name}\n`,
    '/etc/hosts': () => names.hostsFile(name),
    '/etc/passwd': () => accounts['/etc/passwd']!,
    '/etc/resolv.conf': () => RESOLVER_SETTINGS,
    '/etc/ssl/certs/ca-certificates.crt': () => `${rootCertificates.join('\n')}\n`,
  };
}
