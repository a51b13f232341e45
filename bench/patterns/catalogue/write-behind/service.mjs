// Metered usage is counted in Redis, and a cron request copies it to PostgreSQL. The buggy flush adds the counter and then
// deletes it, which loses or doubles usage. The correct one never resets the counter, and stores its highest value.
// set: independent
// variants: buggy=race|half-done correct
import { buggy, serve } from '../_kit/http.mjs';
import { migrate, sql } from '../_kit/pg.mjs';
import { redis } from '../_kit/redis.mjs';

await migrate("CREATE TABLE usage (account text PRIMARY KEY, units int, flushed_at timestamptz); INSERT INTO usage VALUES ('acme', 0)");
serve({
  'POST /usage': async ({ units }) => void (await redis.incrby('usage:acme', units)),
  'POST /cron/flush': async () => {
    const units = Number(await redis.get('usage:acme'));
    await sql(`UPDATE usage SET units = ${buggy ? 'units + $1' : 'GREATEST(units, $1)'}, flushed_at = now() WHERE account = 'acme'`, units);
    if (buggy) await redis.del('usage:acme');
  },
  'GET /usage': async () => (await sql("SELECT units FROM usage WHERE account = 'acme'"))[0],
});
