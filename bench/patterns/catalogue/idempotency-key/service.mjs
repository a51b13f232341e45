// A top-up has an Idempotency-Key header, and a repeated request gets the stored response. The buggy service stores the
// key after the work has committed, so a retry can pay twice. The correct one claims the key in the same transaction.
// set: independent
// variants: buggy=race|half-done correct
import { randomUUID } from 'node:crypto';
import { buggy, reply, serve } from '../_kit/http.mjs';
import { migrate, sql, transaction } from '../_kit/pg.mjs';

await migrate(`CREATE TABLE wallet (cents int); INSERT INTO wallet VALUES (0);
  CREATE TABLE ledger (id text PRIMARY KEY, cents int, created_at timestamptz DEFAULT now());
  CREATE TABLE idempotency_keys (key text PRIMARY KEY, response jsonb, created_at timestamptz DEFAULT now())`);
async function credit(sql, cents) {
  const [entry] = await sql('INSERT INTO ledger (id, cents) VALUES ($1, $2) RETURNING *', `top_${randomUUID().replaceAll('-', '')}`, cents);
  const [wallet] = await sql('UPDATE wallet SET cents = cents + $1 RETURNING cents', cents);
  return { ...entry, balance: wallet.cents };
}
async function replay(sql, key) {
  const [stored] = await sql('SELECT response FROM idempotency_keys WHERE key = $1', key);
  return stored && reply(201, stored.response, { 'idempotent-replayed': 'true' });
}
async function storeLast(key, cents) {
  const response = await transaction((sql) => credit(sql, cents));
  await sql('INSERT INTO idempotency_keys (key, response) VALUES ($1, $2) ON CONFLICT DO NOTHING', key, response);
  return reply(201, response);
}
async function claimFirst(sql, key, cents) {
  const [claimed] = await sql('INSERT INTO idempotency_keys (key) VALUES ($1) ON CONFLICT DO NOTHING RETURNING key', key);
  if (!claimed) return replay(sql, key);
  const response = await credit(sql, cents);
  await sql('UPDATE idempotency_keys SET response = $2 WHERE key = $1', key, response);
  return reply(201, response);
}
serve({
  'POST /top-ups': async ({ cents }, { 'idempotency-key': key }) =>
    buggy ? ((await replay(sql, key)) ?? storeLast(key, cents)) : transaction((sql) => claimFirst(sql, key, cents)),
  'GET /wallet': async () => (await sql('SELECT cents FROM wallet'))[0],
});
