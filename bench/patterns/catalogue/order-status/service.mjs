// A paid order is either shipped or cancelled, and each transition is logged. The buggy service checks the status without
// a lock, so an order can be both. Repeating a transition returns the order unchanged.
// set: independent
// variants: buggy=race correct
import { randomInt, randomUUID } from 'node:crypto';
import { buggy, refuse, reply, serve } from '../_kit/http.mjs';
import { migrate, sql, transaction } from '../_kit/pg.mjs';

await migrate(`CREATE TABLE orders (id int PRIMARY KEY, status text, tracking text, updated_at timestamptz DEFAULT now());
  CREATE TABLE order_events (id bigserial PRIMARY KEY, order_id int, detail jsonb, request_id uuid, at timestamptz DEFAULT now());
  INSERT INTO orders VALUES (1, 'paid')`);
const moveTo = (status) => ({ id }) => transaction(async (sql) => {
  const requestId = randomUUID();
  let [order] = await sql(`SELECT * FROM orders WHERE id = $1 ${buggy ? '' : 'FOR UPDATE'}`, id);
  if (!order) refuse(404, 'not found');
  if (order.status !== status) {
    if (order.status !== 'paid') refuse(409, `order is ${order.status}`);
    const tracking = status === 'shipped' ? `1Z${randomInt(1e9, 1e10)}` : null;
    [order] = await sql('UPDATE orders SET status = $2, tracking = $3, updated_at = now() WHERE id = $1 RETURNING *', id, status, tracking);
    await sql('INSERT INTO order_events (order_id, detail, request_id) VALUES ($1, $2, $3)', id, { from: 'paid', to: status }, requestId);
  }
  return reply(200, order, { 'x-request-id': requestId });
});
serve({
  'POST /orders/:id/ship': moveTo('shipped'),
  'POST /orders/:id/cancel': moveTo('cancelled'),
  'GET /orders/:id': async ({ id }) => (await sql('SELECT * FROM orders WHERE id = $1', id))[0] ?? refuse(404, 'not found'),
});
