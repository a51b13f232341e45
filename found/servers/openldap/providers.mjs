import { host, sleep } from 'momus/test';

const login = (node) => `-x -H ldap://${node}:3890 -D o=test -w secret`;
const shell = (command) => host('client').run('sh', '-c', command);

/** Applies one LDIF record. */
export const change = (node, ...lines) => shell(`echo '${lines.join('\n')}' | ldapmodify -a ${login(node)}`);
export const add = (node, name) => change(node, `dn: cn=${name},o=test`, 'objectClass: person', 'sn: old');
export const modify = (node, name, value) =>
  change(node, `dn: cn=${name},o=test`, 'changetype: modify', 'replace: sn', `sn: ${value}`);

export async function read(node, name) {
  const { stdout } = await shell(`ldapsearch -LLL ${login(node)} -b o=test cn=${name} sn`);
  return /^sn: .*/m.exec(stdout)?.[0] ?? 'no entry';
}

/** Starts the providers a and b, and creates the suffix on a. */
export async function startProviders(config) {
  for (const node of ['a', 'b'])
    await host(node).start('/usr/sbin/slapd', '-d', 'none', '-f', config, '-h', `ldap://${node}:3890`);
  await change('a', 'dn: o=test', 'objectClass: organization');
  await sleep('5 s');
}
