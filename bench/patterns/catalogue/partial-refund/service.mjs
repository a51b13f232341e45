// A charge can be refunded in parts, up to its amount. A refund reserves its amount under a lock, calls the provider with an
// idempotency key, and is then settled with a ledger entry. A job finishes pending refunds. The buggy service counts
// only settled refunds against the limit, so two overlapping refunds can exceed the charge.
// set: third
// variants: buggy=race correct
import { randomBytes } from 'node:crypto';
import { buggy, every, post, refuse, reply, serve } from '../_kit/http.mjs';
import { migrate, sql, transaction } from '../_kit/pg.mjs';

await migrate(`CREATE TABLE charges (id text PRIMARY KEY, cents int NOT NULL, currency text NOT NULL);
  CREATE TABLE refunds (id text PRIMARY KEY, charge_id text REFERENCES charges, request_key text NOT NULL, cents int CHECK (cents > 0), reason text,
    status text NOT NULL DEFAULT 'pending', provider_id text, created_at timestamptz DEFAULT now(), settled_at timestamptz, UNIQUE (charge_id, request_key));
  CREATE TABLE ledger (id bigserial PRIMARY KEY, refund_id text REFERENCES refunds, account text, cents int, posted_at timestamptz DEFAULT now());
  INSERT INTO charges VALUES ('ch_1', 10000, 'eur')`);
const reserve = (chargeId, key, cents, reason) => transaction(async (sql) => {
  const [charge] = await sql('SELECT * FROM charges WHERE id = $1 FOR UPDATE', chargeId);
  if (!charge) refuse(404, 'not found');
  const [earlier] = await sql('SELECT * FROM refunds WHERE charge_id = $1 AND request_key = $2', chargeId, key);
  if (earlier) return earlier.cents === cents ? earlier : refuse(422, 'the key was used for a different refund');
  const [{ used }] = await sql(`SELECT coalesce(sum(cents), 0)::int AS used FROM refunds WHERE charge_id = $1 ${buggy ? "AND status = 'succeeded'" : ''}`, chargeId);
  if (used + cents > charge.cents) refuse(409, 'the refund exceeds the remaining amount');
  return (await sql('INSERT INTO refunds (id, charge_id, request_key, cents, reason) VALUES ($1, $2, $3, $4, $5) RETURNING *',
    `re_${randomBytes(12).toString('hex')}`, chargeId, key, cents, reason))[0];
});
async function settle({ id, charge_id: charge, cents }) {
  const result = await post('http://payments/refunds', { reference: id, charge, cents }, { 'idempotency-key': id });
  await transaction(async (sql) => {
    const [settled] = await sql("UPDATE refunds SET status = 'succeeded', provider_id = $2, settled_at = now() WHERE id = $1 AND status = 'pending' RETURNING id", id, result.id);
    if (settled) await sql("INSERT INTO ledger (refund_id, account, cents) VALUES ($1, 'refunds', $2), ($1, 'provider_balance', $3)", id, cents, -cents);
  });
}
every(30_000, async () => {
  for (const refund of await sql("SELECT * FROM refunds WHERE status = 'pending' AND created_at < now() - interval '20 seconds' ORDER BY created_at LIMIT 100")) {
    await settle(refund).catch((error) => console.log(`refund ${refund.id}: ${error.message}`));
  }
});
serve({
  'POST /charges/:id/refunds': async ({ id, cents, reason }, { 'idempotency-key': key }) => {
    if (!key || !Number.isInteger(cents) || cents <= 0) refuse(400, 'invalid refund');
    const refund = await reserve(id, key, cents, reason);
    if (refund.status === 'pending') await settle(refund);
    return reply(201, { id: refund.id, cents, status: 'succeeded', createdAt: refund.created_at });
  },
  'GET /charges/:id': async ({ id }) => (await sql(`SELECT c.*, coalesce(sum(r.cents) FILTER (WHERE status = 'succeeded'), 0)::int AS refunded,
      coalesce(sum(r.cents) FILTER (WHERE status = 'pending'), 0)::int AS pending
    FROM charges c LEFT JOIN refunds r ON r.charge_id = c.id WHERE c.id = $1 GROUP BY c.id`, id))[0] ?? refuse(404, 'not found'),
});
