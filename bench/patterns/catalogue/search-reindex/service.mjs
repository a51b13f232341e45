// An edit increments a product's version, and a worker sends products whose indexed version is behind to a search engine,
// which ignores versions older than its copy. Several edits can share one indexing call. The buggy worker marks the
// current version as indexed instead of the version that it sent, so an edit during the call is never indexed.
// set: third
// variants: buggy=race correct
import { buggy, every, post, refuse, serve } from '../_kit/http.mjs';
import { migrate, sql } from '../_kit/pg.mjs';

await migrate(`CREATE TABLE products (id int PRIMARY KEY, title text NOT NULL, cents int NOT NULL, version int NOT NULL DEFAULT 1,
    indexed_version int NOT NULL DEFAULT 0, updated_at timestamptz DEFAULT now(), indexed_at timestamptz);
  CREATE INDEX ON products (updated_at) WHERE indexed_version < version;
  INSERT INTO products (id, title, cents, indexed_version, indexed_at) VALUES (1, 'Kettle', 3900, 1, now())`);
async function indexPending() {
  for (const { id, title, cents, version } of await sql('SELECT * FROM products WHERE indexed_version < version ORDER BY updated_at LIMIT 100')) {
    await post(`http://search/products/_doc/${id}?version=${version}&version_type=external_gte`, { title, cents });
    await sql(`UPDATE products SET indexed_version = ${buggy ? 'version' : '$2'}, indexed_at = now() WHERE id = $1 AND indexed_version < $2`, id, version);
  }
}
// An edit wakes the worker, and a periodic sweep covers failures and restarts. Only one pass runs at a time.
let running = false;
let requested = false;
async function wake() {
  requested = true;
  if (running) return;
  running = true;
  while (requested) {
    requested = false;
    await indexPending().catch((error) => console.log(`indexing deferred: ${error.message}`));
  }
  running = false;
}
every(15_000, wake);
const load = async (id) => (await sql('SELECT id, title, cents, version, updated_at FROM products WHERE id = $1', id))[0] ?? refuse(404, 'not found');
serve({
  'PATCH /products/:id': async ({ id, title = null, cents = null }) => {
    const [changed] = await sql(`UPDATE products SET title = coalesce($2, title), cents = coalesce($3, cents), version = version + 1, updated_at = now()
      WHERE id = $1 AND (title, cents) IS DISTINCT FROM (coalesce($2, title), coalesce($3, cents)) RETURNING id, title, cents, version, updated_at`, id, title, cents);
    void wake();
    return changed ?? load(id);
  },
  'GET /products/:id': ({ id }) => load(id),
});
