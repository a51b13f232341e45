import { test } from 'momus/test';
import { accept, mock, same, send, start } from '../_kit/client.mjs';

const env = { VARIANT: process.env.VARIANT ?? 'buggy' };

test('lazy-customer', { accept }, async ({ host }) => {
  const customers = new Map();
  const owners = new Map();
  await mock(host('billing'), ({ customer, card }, { url, headers }) => {
    if (url === '/cards/search') return { cards: [...owners.keys()].filter((id) => owners.get(id) === customer).sort() };
    if (url === '/cards/attach') {
      owners.set(card, customer);
      return { customer, card };
    }
    const key = headers['idempotency-key'] ?? crypto.randomUUID();
    if (!customers.has(key)) customers.set(key, { id: `cus_${crypto.randomUUID().slice(-12)}`, created: Math.floor(Date.now() / 1000) });
    return customers.get(key);
  });
  await start(host, [], env);
  await send(200, 'PUT /users/ann/cards/pm_amex');
  await send(200, 'PUT /users/ann/cards/pm_visa');
  same((await send(200, 'GET /users/ann/cards')).cards, ['pm_amex', 'pm_visa']);
});
