// @module-tag serial
import { expect, test } from 'vitest';
import { productionSign } from '../../../src/worlds/remote/production.ts';
import { remoteAt } from '../../../src/worlds/remote/reach/addresses.ts';
import { isLostConnection } from '../../../src/worlds/remote/reach/ssh.ts';

test.each([
  ['shh://db1', /hosts are reached by ssh:\/\/, docker:\/\/.*did you mean "ssh"/],
  ['ssh://', /names no host|is not a valid host address/],
  ['ssh://-oProxyCommand=x', /names no host/],
  ['ssh://root:secret@db1', /must not contain a password/],
  ['docker://api?data=/x', /unknown parameter "data"/],
  ['ssh://db1?data=var/lib', /absolute path/],
  ['ssh://db1/*', /not a valid service name/],
  ['ssh://db1/--all', /not a valid service name/],
  ['ssh://db1/system.slice', /not a valid service name/],
  ['ssh://db1/var-lib.mount', /not a valid service name/],
  ['kubectl://deployment/api', /only pods are supported/],
  ['kubectl://statefulset.apps/db', /only pods are supported/],
  ['kubectl://namespace/shop', /only pods are supported/],
  ['kubectl://pod,deployment/api', /only pods are supported/],
  ['kubectl://pod/--all', /not a valid pod name/],
  ['kubectl://pod/db-0/x', /not a valid pod name/],
  ['kubectl://deployment%2Fapi', /not a valid pod name/],
])('%s is refused', (address, why) => {
  expect(() => remoteAt(address)).toThrow(why);
});

test('each host is reached by the program that its user has configured', () => {
  const command = (address: string) => remoteAt(address).shell('true').slice(0, 2);
  expect(remoteAt('ssh://root@db1.test:2222/etcd').shell('true')).toEqual(
    expect.arrayContaining(['-p', '2222', '--', 'root@db1.test']),
  );
  expect(remoteAt('ssh://[fd00::7]').shell('true')).toContain('fd00::7');
  expect(command('docker://shop_api-1')).toEqual(['sh', '-c']);
  expect(remoteAt('kubectl://pod/db-0?namespace=shop').inNetwork('true')).toMatch(
    /^kubectl --namespace=shop exec pod\/db-0 -- sh -c /,
  );
});

test('only the service that an address names is touched', () => {
  expect(remoteAt('ssh://db1/etcd').service.start).toBe(
    'systemctl reset-failed 2>/dev/null etcd; systemctl start etcd',
  );
});

test('a broken connection is no end of a server', () => {
  expect(isLostConnection(255, 'Timeout, server n1 not responding.')).toBe(true);
  expect(isLostConnection(255, 'fatal: no space left')).toBe(false);
  expect(isLostConnection(1, 'Connection reset by 10.0.0.7 port 2380')).toBe(false);
});

test('names and addresses show what may be in production', () => {
  expect(productionSign(['db1.test', '10.0.0.7', 'fd00::1', 'reproduce', 'staging'])).toBeUndefined();
  expect(productionSign(['db.prod.example.com'])).toMatch(/looks like production/);
  expect(productionSign(['PRODUCTION'])).toMatch(/looks like production/);
  expect(productionSign(['db1', '203.0.113.7'])).toBe('203.0.113.7 is a public address');
});
