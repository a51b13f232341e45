// The tracks of a playlist have consecutive positions. Moving or removing a track shifts its neighbors in one transaction,
// under a lock on the playlist. The buggy service takes that lock only at the end, when it increments the revision, so
// overlapping edits use stale positions and leave gaps or duplicates.
// set: third
// variants: buggy=race correct
import { buggy, refuse, serve } from '../_kit/http.mjs';
import { migrate, sql, transaction } from '../_kit/pg.mjs';

await migrate(`CREATE TABLE playlists (id int PRIMARY KEY, name text, revision int NOT NULL DEFAULT 1, updated_at timestamptz DEFAULT now());
  CREATE TABLE tracks (id int PRIMARY KEY, playlist_id int REFERENCES playlists, title text, position int NOT NULL, added_at timestamptz DEFAULT now());
  CREATE TABLE edits (id uuid PRIMARY KEY, playlist_id int, revision int, action jsonb, created_at timestamptz DEFAULT now());
  INSERT INTO playlists (id, name) VALUES (1, 'Morning');
  INSERT INTO tracks (id, playlist_id, title, position) VALUES (11, 1, 'Aria', 1), (12, 1, 'Bolero', 2), (13, 1, 'Canon', 3), (14, 1, 'Danza', 4)`);
const actions = {
  async move(sql, track, { position }) {
    if (!Number.isInteger(position) || position < 1) refuse(400, 'invalid position');
    const [{ last }] = await sql('SELECT max(position) AS last FROM tracks WHERE playlist_id = $1', track.playlist_id);
    const [from, to] = [track.position, Math.min(position, last)];
    await sql('UPDATE tracks SET position = position + $2 WHERE playlist_id = $1 AND position BETWEEN $3 AND $4 AND id <> $5',
      track.playlist_id, to < from ? 1 : -1, Math.min(from, to), Math.max(from, to), track.id);
    await sql('UPDATE tracks SET position = $2 WHERE id = $1', track.id, to);
  },
  async remove(sql, track) {
    await sql('DELETE FROM tracks WHERE id = $1', track.id);
    await sql('UPDATE tracks SET position = position - 1 WHERE playlist_id = $1 AND position > $2', track.playlist_id, track.position);
  },
};
serve({
  // The client chooses the ID of an edit, so a retry gets the original revision.
  'POST /playlists/:id/edits': ({ id, editId, ...action }) => transaction(async (sql) => {
    if (!editId || !Object.hasOwn(actions, action.type)) refuse(400, 'invalid edit');
    const [playlist] = await sql(`SELECT id FROM playlists WHERE id = $1 ${buggy ? '' : 'FOR UPDATE'}`, id);
    if (!playlist) refuse(404, 'no such playlist');
    const [earlier] = await sql('SELECT revision FROM edits WHERE id = $1 AND playlist_id = $2', editId, id);
    if (earlier) return earlier;
    const [track] = await sql('SELECT * FROM tracks WHERE playlist_id = $1 AND id = $2', id, action.track);
    await actions[action.type](sql, track ?? refuse(404, 'no such track'), action);
    const [{ revision }] = await sql('UPDATE playlists SET revision = revision + 1, updated_at = now() WHERE id = $1 RETURNING revision', id);
    await sql('INSERT INTO edits (id, playlist_id, revision, action) VALUES ($1, $2, $3, $4)', editId, id, revision, action);
    return { revision };
  }),
  'GET /playlists/:id': async ({ id }) => (await sql(`SELECT name, revision, updated_at,
    (SELECT coalesce(json_agg(json_build_object('position', position, 'title', title) ORDER BY position, id), '[]') FROM tracks WHERE playlist_id = p.id) AS tracks
    FROM playlists p WHERE id = $1`, id))[0] ?? refuse(404, 'no such playlist'),
});
