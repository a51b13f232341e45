import { rootCertificates } from 'node:tls';
import { NAME_SERVER } from '../../sim/names/name-server.ts';
import type { NetworkStack } from '../../sim/sockets/network-stack.ts';
import { USER_NAME } from '../bindings/process/credentials.ts';
import { USER } from '../files/permissions.ts';

/** The contents of /etc/resolv.conf, which points at the machine's name server. */
export const RESOLVER_SETTINGS = `nameserver ${NAME_SERVER}\noptions ndots:0\n`;

/** Additional user and group names, besides root and the user that programs run as. */
interface OtherNames {
  readonly users?: readonly string[];
  readonly groups?: readonly string[];
}

/** Returns the contents of /etc/passwd and /etc/group. Every name but root maps to the same unprivileged user. */
export function accountFiles(
  name: string,
  home: string,
  { users = [], groups = [] }: OtherNames = {},
): Readonly<Record<string, string>> {
  const user = (account: string) => `${account}:x:${USER}:${USER}:${account}:${home}:/bin/sh\n`;
  const group = (account: string) => `${account}:x:${USER}:\n`;
  return {
    '/etc/passwd': `root:x:0:0:root:/root:/bin/sh\n${[name, ...users].map(user).join('')}`,
    '/etc/group': `root:x:0:\n${[name, ...groups].map(group).join('')}`,
  };
}

/** Returns a function for each file in /etc that generates its text. Only machines without traced programs use these. */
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
