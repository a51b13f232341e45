// @module-tag slow
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { expect, onTestFinished, test, vi } from 'vitest';
import { parseReference } from '../../../../src/worlds/compose/images/reference.ts';
import { proxyFor } from '../../../../src/worlds/compose/images/registry/proxy.ts';
import { Repository } from '../../../../src/worlds/compose/images/registry/registry.ts';

test.each([
  ['https://registry-1.docker.io/v2/', 'http://proxy:3128/'],
  ['https://registry.corp.example/v2/', undefined],
  ['https://corp.example/', undefined],
  ['https://othercorp.example/', 'http://proxy:3128/'],
  ['https://quay.io:444/', undefined],
  ['https://quay.io/', 'http://proxy:3128/'],
  ['http://127.0.0.1:5000/', undefined],
])('the way to %s leads over the proxy %s', (url, proxy) => {
  const env = { HTTPS_PROXY: 'proxy:3128', NO_PROXY: '.corp.example, quay.io:444' };
  expect(proxyFor(new URL(url), env)?.href).toBe(proxy);
  expect(proxyFor(new URL(url), { ...env, NO_PROXY: '*' })).toBeNull();
});

test('a registry is asked through the proxy, whose refusal has its reason', async () => {
  const asked: unknown[] = [];
  const proxy = createServer();
  proxy.on('connect', ({ url, headers }, socket) => {
    asked.push([url, headers['proxy-authorization']]);
    socket.end('HTTP/1.1 403 Not for you\r\n\r\n');
  });
  await new Promise<void>((resolve) => proxy.listen(0, '127.0.0.1', resolve));
  onTestFinished(() => void proxy.close());
  onTestFinished(() => void vi.unstubAllEnvs());
  const address = `127.0.0.1:${(proxy.address() as AddressInfo).port}`;
  vi.stubEnv('HTTPS_PROXY', `http://ann:se%3Acret@${address}`);
  for (const name of ['NO_PROXY', 'no_proxy']) vi.stubEnv(name, '');
  const repository = new Repository(parseReference('localhost:1/shop/api:1'));
  await expect(repository.manifest('1')).rejects.toThrow(
    `the proxy ${address} rejects the connection to localhost:1 with status 403`,
  );
  expect(asked).toEqual([['localhost:1', `Basic ${btoa('ann:se:cret')}`]]);
});
