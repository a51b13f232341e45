// A billing provider sends subscription snapshots by webhook, at least once and in any order. The service records each
// event in an inbox and applies it only if its sequence number is newer. Entitlement reads use a Redis cache whose keys
// include the sequence number. The buggy service compares the numbers before it writes, so an old event can overwrite a newer one.
// set: third
// variants: buggy=race correct
import { buggy, refuse, serve } from '../_kit/http.mjs';
import { migrate, sql, transaction } from '../_kit/pg.mjs';
import { redis } from '../_kit/redis.mjs';

await migrate(`CREATE TABLE plan_features (plan text, feature text, PRIMARY KEY (plan, feature));
  CREATE TABLE subscriptions (customer text PRIMARY KEY, plan text NOT NULL, status text NOT NULL, sequence int NOT NULL, updated_at timestamptz DEFAULT now());
  CREATE TABLE inbox (event_id text PRIMARY KEY, payload jsonb NOT NULL, outcome text, received_at timestamptz DEFAULT now());
  INSERT INTO plan_features VALUES ('basic', 'projects'), ('pro', 'projects'), ('pro', 'exports'), ('team', 'projects'), ('team', 'exports'), ('team', 'sso');
  INSERT INTO subscriptions (customer, plan, status, sequence) VALUES ('cus_7', 'basic', 'active', 1)`);
async function apply(sql, { customer, plan, status, sequence }) {
  if (buggy && (await sql('SELECT 1 FROM subscriptions WHERE customer = $1 AND sequence >= $2', customer, sequence)).length) return false;
  const rows = await sql(`INSERT INTO subscriptions AS s (customer, plan, status, sequence) VALUES ($1, $2, $3, $4)
    ON CONFLICT (customer) DO UPDATE SET plan = $2, status = $3, sequence = $4, updated_at = now() ${buggy ? '' : 'WHERE s.sequence < $4'} RETURNING customer`, customer, plan, status, sequence);
  return rows.length > 0;
}
// The cache is optional: after a Redis error, the features come from PostgreSQL.
async function featuresOf({ customer, plan, status, sequence }) {
  const key = `entitlements:${customer}:${sequence}`;
  const cached = await redis.get(key).catch(() => null);
  if (cached) return JSON.parse(cached);
  const rows = status === 'active' ? await sql('SELECT feature FROM plan_features WHERE plan = $1 ORDER BY feature', plan) : [];
  const features = rows.map((row) => row.feature);
  await redis.set(key, JSON.stringify(features), 'EX', 600 + Math.floor(Math.random() * 60)).catch(() => {});
  return features;
}
serve({
  'POST /webhooks/billing': (event) => transaction(async (sql) => {
    if (!event.id || !event.customer || !Number.isInteger(event.sequence)) refuse(400, 'invalid event');
    const [fresh] = await sql('INSERT INTO inbox (event_id, payload) VALUES ($1, $2) ON CONFLICT DO NOTHING RETURNING event_id', event.id, event);
    if (fresh) await sql('UPDATE inbox SET outcome = $2 WHERE event_id = $1', event.id, (await apply(sql, event)) ? 'applied' : 'stale');
    return { received: true };
  }),
  'GET /customers/:customer/entitlements': async ({ customer }) => {
    const [subscription] = await sql('SELECT * FROM subscriptions WHERE customer = $1', customer);
    if (!subscription) refuse(404, 'not found');
    return { plan: subscription.plan, status: subscription.status, features: await featuresOf(subscription) };
  },
});
