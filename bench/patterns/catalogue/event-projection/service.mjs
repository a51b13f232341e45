// Stock movements are appended to an event stream per product, and a projector keeps a read model of the stock levels.
// The correct projector commits the read model and its checkpoint together. The buggy one commits them separately, so
// an interruption applies an event twice.
// set: third
// variants: buggy=half-done correct
import { buggy, every, refuse, reply, serve } from '../_kit/http.mjs';
import { migrate, sql, transaction } from '../_kit/pg.mjs';

await migrate(`CREATE TABLE streams (sku text PRIMARY KEY, version int NOT NULL);
  CREATE TABLE events (id uuid PRIMARY KEY, sku text REFERENCES streams, version int NOT NULL, type text NOT NULL, data jsonb NOT NULL,
    recorded_at timestamptz DEFAULT now(), UNIQUE (sku, version));
  CREATE TABLE checkpoints (sku text PRIMARY KEY, version int NOT NULL, updated_at timestamptz DEFAULT now());
  CREATE TABLE stock_levels (sku text PRIMARY KEY, on_hand int NOT NULL, last_movement_at timestamptz);
  INSERT INTO streams VALUES ('bolt-m6', 0); INSERT INTO checkpoints VALUES ('bolt-m6', 0); INSERT INTO stock_levels VALUES ('bolt-m6', 0)`);
const delta = ({ type, data }) => (type === 'received' ? data.quantity : -data.quantity);

const append = ({ sku, id, type, quantity }) => transaction(async (sql) => {
  const [stream] = await sql('SELECT version FROM streams WHERE sku = $1 FOR UPDATE', sku);
  if (!stream) refuse(404, 'unknown product');
  const history = await sql('SELECT * FROM events WHERE sku = $1 ORDER BY version', sku);
  const earlier = history.find((event) => event.id === id);
  if (earlier) return earlier;
  if (type === 'shipped' && history.reduce((sum, event) => sum + delta(event), 0) < quantity) refuse(409, 'insufficient stock');
  await sql('UPDATE streams SET version = version + 1 WHERE sku = $1', sku);
  return (await sql('INSERT INTO events (id, sku, version, type, data) VALUES ($1, $2, $3, $4, $5) RETURNING *', id, sku, stream.version + 1, type, { quantity }))[0];
});
const project = (sku) => transaction(async (locked) => {
  const [checkpoint] = await locked('SELECT version FROM checkpoints WHERE sku = $1 FOR UPDATE', sku);
  const events = await locked('SELECT * FROM events WHERE sku = $1 AND version > $2 ORDER BY version', sku, checkpoint.version);
  const write = buggy ? sql : locked;
  for (const event of events) await write('UPDATE stock_levels SET on_hand = on_hand + $2, last_movement_at = $3 WHERE sku = $1', sku, delta(event), event.recorded_at);
  if (events.length) await locked('UPDATE checkpoints SET version = $2, updated_at = now() WHERE sku = $1', sku, events.at(-1).version);
});
every(10_000, async () => {
  for (const { sku } of await sql('SELECT sku FROM streams s JOIN checkpoints c USING (sku) WHERE c.version < s.version')) await project(sku);
});
serve({
  'POST /products/:sku/movements': async (command) => {
    if (!command.id || !['received', 'shipped'].includes(command.type) || !(Number.isInteger(command.quantity) && command.quantity > 0)) refuse(400, 'invalid movement');
    const event = await append(command);
    // Projecting now lets a client read its own write. After a failure, the background projector catches up.
    await project(event.sku).catch((error) => console.log(`projection deferred: ${error.message}`));
    return reply(201, { id: event.id, version: event.version, recordedAt: event.recorded_at });
  },
  'GET /products/:sku/stock': async ({ sku }) =>
    (await sql('SELECT on_hand, version, last_movement_at FROM stock_levels JOIN checkpoints USING (sku) WHERE sku = $1', sku))[0] ?? refuse(404, 'unknown product'),
});
