// @module-tag slow
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { temporaryFolder } from '../histories/temporary.ts';
import { keepThreads } from './keep-threads.ts';
import { momus, momusWithPages } from './momus.ts';

keepThreads();

const temporary = temporaryFolder();

/** Stores each order in the way that its argument names. None of them survives a power loss. */
const SERVER = `
import fs from 'node:fs';
import { createServer } from 'node:http';
import { gzipSync } from 'node:zlib';
const stores = {
  memory() {},
  gzip: (order) => fs.writeFileSync('orders', gzipSync(order.repeat(9), { strategy: 2 })),
  rename(order) {
    fs.writeFileSync('orders.tmp', order, { flush: true });
    fs.renameSync('orders.tmp', 'orders');
  },
};
createServer(({ url }, response) => response.end(stores[process.argv[2]](url.slice(1)))).listen(80);
`;

const TEST = `
import { test } from 'momus/test';
for (const way of ['memory', 'gzip', 'rename'])
  test(way, { fileSystem: 'posix' }, async ({ host, record, always, sleep }) => {
    const shop = host('shop');
    await shop.start('server.mjs', way);
    await record('put', 'order-1', async () => (await fetch('http://shop/order-1')).ok);
    shop.losePower();
    await sleep('1 s');
    always('it is stored', false, { missing: ['order-1'] });
  });
`;

test.each([
  ['memory', /shop had the value only in memory.* the power loss at [\d.]+ s erased it/],
  [
    'gzip',
    /During the operation shop wrote to \S*orders, but those bytes were not synced when the power loss/,
  ],
  ['rename', /renames \S*orders.tmp to .* not its directory entry, when the power loss/],
])('the trail of an order that a service stores by %s ends at the power loss', async (way, conclusion) => {
  const folder = temporary(way);
  mkdirSync(folder, { recursive: true });
  writeFileSync(join(folder, 'server.mjs'), SERVER);
  writeFileSync(join(folder, 'shop.test.mjs'), TEST);
  const store = ['--store', join(folder, '.momus')];
  const { out } = await momusWithPages('test', join(folder, 'shop.test.mjs'), '-t', way, ...store);
  expect(out).toContain('receives it from test in "GET /order-1"');
  expect(out.replace(/\s+/g, ' ')).toMatch(conclusion);
  expect((await momus('show', ...store)).out).toContain('where "order-1" went');
});
