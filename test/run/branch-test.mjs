// A short test of the example's shop, for branch.test.ts.
import { test } from 'momus/test';

test('reservations', async ({ host, clients }) => {
  await host('shop').start('../../examples/service/shop.mjs');
  await clients(2, { rate: 10, for: '2 s' }, ({ client, random, record }) =>
    record('reserve', random(50), async (seat) =>
      (await fetch(`http://shop:3000/?seat=${seat}&buyer=${client}`, { method: 'POST' })).text(),
    ),
  );
});
