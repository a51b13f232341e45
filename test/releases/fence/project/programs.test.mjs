import { lookup } from 'node:dns/promises';
import { test } from 'momus/test';

test('executable', async ({ host, record }) => {
  await record('open', null, async () => (await host('box').run('./self')).stdout);
});

test('localhost', async ({ record }) => {
  await record('lookup', null, async () => (await lookup('localhost')).address);
});

test('reading', async ({ host, record }) => {
  await record('start', null, () => host('box').start('reading.mjs'));
});

test('meta', async ({ host, record }) => {
  await record('module', null, async () => (await host('box').run('commonjs/imports-meta.ts')).stdout);
});
