// The first billing request of a user creates a customer at the payment provider, and stores its ID in a file. The buggy service
// can create two customers, and attach a card to the forgotten one. The correct one derives an idempotency key from the user.
// set: second
// variants: buggy=race|half-done correct
import { randomUUID } from 'node:crypto';
import { mkdir, readFile, rename, rm, writeFile } from 'node:fs/promises';
import { buggy, post, serve } from '../_kit/http.mjs';

// The service has one instance, so drafts that exist at startup are left over from a crash.
await rm('data/tmp', { recursive: true, force: true });
for (const directory of ['customers', 'tmp']) await mkdir(`data/${directory}`, { recursive: true });
const stored = (user) => readFile(`data/customers/${user}.json`, 'utf8').then(JSON.parse, (error) => (error.code === 'ENOENT' ? null : Promise.reject(error)));
async function customerOf(user) {
  const known = await stored(user);
  if (known) return known.id;
  const { id, created } = await post('http://billing/customers', { reference: user }, buggy ? {} : { 'idempotency-key': `customer-${user}` });
  const draft = `data/tmp/${randomUUID()}`;
  try {
    await writeFile(draft, JSON.stringify({ id, created }), { flush: true });
    await rename(draft, `data/customers/${user}.json`);
  } finally {
    await rm(draft, { force: true });
  }
  return id;
}
serve({
  'PUT /users/:user/cards/:card': async ({ user, card }) => {
    const customer = await customerOf(user);
    await post('http://billing/cards/attach', { customer, card }, { 'idempotency-key': `attach-${customer}-${card}` });
    return { customer, card };
  },
  'GET /users/:user/cards': async ({ user }) => {
    const customer = await stored(user);
    return customer ? post('http://billing/cards/search', { customer: customer.id }) : { cards: [] };
  },
});
