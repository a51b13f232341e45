// Deleting an account also erases its data at two vendors. The buggy service deletes the row first, so a failure loses the
// vendors' IDs and leaves the data there. The correct one marks the row, and a job finishes interrupted erasures every minute.
// set: second
// variants: buggy=half-done correct
import { buggy, every, post, refuse, reply, serve } from '../_kit/http.mjs';
import { migrate, sql } from '../_kit/pg.mjs';

await migrate(`CREATE TABLE accounts (id int PRIMARY KEY, email text, contact_id text, avatar_key text, deleted_at timestamptz);
  INSERT INTO accounts VALUES (1, 'ann@example.com', 'con_48213', 'avatars/1.png')`);
// Both vendors treat the deletion of a missing record as a success, so the job and a request may overlap.
async function erase({ id, contact_id, avatar_key }) {
  await post('http://crm/contacts/delete', { id: contact_id });
  await post('http://storage/objects/delete', { key: avatar_key });
  if (!buggy) await sql('DELETE FROM accounts WHERE id = $1', id);
}
const tryErase = (account) => erase(account).catch((error) => console.log(`erasure of account ${account.id} failed: ${error.message}`));
if (!buggy) {
  every(60_000, async () => {
    for (const account of await sql('SELECT * FROM accounts WHERE deleted_at IS NOT NULL ORDER BY deleted_at')) await tryErase(account);
  });
}
const DELETE = buggy ? 'DELETE FROM accounts WHERE id = $1 RETURNING *' : 'UPDATE accounts SET deleted_at = now() WHERE id = $1 AND deleted_at IS NULL RETURNING *';
serve({
  'DELETE /accounts/:id': async ({ id }) => {
    const [account] = await sql(DELETE, id);
    if (!account) refuse(404, 'not found');
    await tryErase(account);
    return reply(202, { id: account.id, requestedAt: new Date().toISOString() });
  },
  'GET /accounts/:id': async ({ id }) => (await sql('SELECT id, email FROM accounts WHERE id = $1 AND deleted_at IS NULL', id))[0] ?? refuse(404, 'not found'),
});
