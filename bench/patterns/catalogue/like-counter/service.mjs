// A post caches the number of its likes. The buggy unlike decrements the count if the like existed before its DELETE, so
// a double click decrements it twice. The correct one counts the rows that it deleted.
// set: independent
// variants: buggy=race correct
import { buggy, refuse, serve } from '../_kit/http.mjs';
import { migrate, sql, transaction } from '../_kit/pg.mjs';

await migrate(`CREATE TABLE posts (id int PRIMARY KEY, like_count int DEFAULT 0, updated_at timestamptz DEFAULT now());
  CREATE TABLE likes (id bigserial PRIMARY KEY, post_id int REFERENCES posts, name text, created_at timestamptz DEFAULT now(), UNIQUE (post_id, name));
  INSERT INTO posts VALUES (1)`);
const count = (sql, id, change) => sql('UPDATE posts SET like_count = like_count + $2, updated_at = now() WHERE id = $1', id, change);
serve({
  'PUT /posts/:id/like': ({ id }, { 'x-user': user }) => transaction(async (sql) => {
    const [added] = await sql('INSERT INTO likes (post_id, name) VALUES ($1, $2) ON CONFLICT DO NOTHING RETURNING id', id, user);
    if (added) await count(sql, id, 1);
  }),
  'DELETE /posts/:id/like': ({ id }, { 'x-user': user }) => transaction(async (sql) => {
    const [like] = await sql('SELECT id FROM likes WHERE post_id = $1 AND name = $2', id, user);
    if (!like) return;
    const [deleted] = await sql('DELETE FROM likes WHERE id = $1 RETURNING id', like.id);
    if (buggy || deleted) await count(sql, id, -1);
  }),
  'GET /posts/:id': async ({ id }) => (await sql('SELECT * FROM posts WHERE id = $1', id))[0] ?? refuse(404, 'not found'),
});
