import { test } from 'momus/test';
import { accept, mock, same, send, start } from '../_kit/client.mjs';

const env = { VARIANT: process.env.VARIANT ?? 'buggy' };

test('batch-loader', { accept }, async ({ host }) => {
  const stock = [{ sku: 'mug', units: 12 }, { sku: 'lamp', units: 3 }];
  await mock(host('warehouse'), ({ skus }) => ({ levels: stock.filter(({ sku }) => skus.includes(sku)) }));
  await start(host, [], env);
  same((await send(200, 'GET /products/mug/availability')).units, 12);
  same((await send(200, 'GET /products/lamp/availability')).units, 3);
});
