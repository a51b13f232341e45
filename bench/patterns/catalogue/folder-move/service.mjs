// A folder must not move into its own subtree. The buggy service checks the ancestors without a lock, so two opposite moves
// create a cycle. The correct one takes an advisory lock on the workspace first. Repeating a move changes nothing.
// set: second
// variants: buggy=race correct
import { buggy, refuse, reply, serve } from '../_kit/http.mjs';
import { migrate, sql, transaction } from '../_kit/pg.mjs';

await migrate(`CREATE TABLE folders (id int PRIMARY KEY, workspace int, parent int REFERENCES folders, name text, revision int DEFAULT 1, updated_at timestamptz DEFAULT now());
  INSERT INTO folders VALUES (1, 7, NULL, 'Home'), (2, 7, 1, 'Projects'), (3, 7, 1, 'Archive')`);
const ANCESTORS = `WITH RECURSIVE path AS (SELECT id, parent FROM folders WHERE id = $1 AND workspace = $2
  UNION SELECT folders.id, folders.parent FROM folders JOIN path ON folders.id = path.parent) SELECT id FROM path`;
serve({
  'PATCH /workspaces/:workspace/folders/:id': ({ workspace, id, parent }) => transaction(async (sql) => {
    if (!buggy) await sql('SELECT pg_advisory_xact_lock($1)', workspace);
    let [folder] = await sql('SELECT * FROM folders WHERE id = $1 AND workspace = $2', id, workspace);
    const ancestors = await sql(ANCESTORS, parent, workspace);
    if (!folder || ancestors.length === 0) refuse(404, 'not found');
    if (ancestors.some((ancestor) => ancestor.id === folder.id)) refuse(422, 'cannot move a folder into its own subtree');
    if (folder.parent !== parent) {
      [folder] = await sql('UPDATE folders SET parent = $2, revision = revision + 1, updated_at = now() WHERE id = $1 RETURNING *', id, parent);
    }
    return reply(200, folder, { etag: `W/"${folder.id}-${folder.revision}"` });
  }),
  'GET /workspaces/:workspace/folders': async ({ workspace }) => ({ folders: await sql('SELECT * FROM folders WHERE workspace = $1 ORDER BY id', workspace) }),
});
