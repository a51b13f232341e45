// A reset uses up its token, sets the password and ends all sessions. The buggy service does so without a transaction, so
// a failure can spend the token, or change the password and leave the old sessions valid.
// set: independent
// variants: buggy=half-done correct
import { createHash, randomBytes, scrypt } from 'node:crypto';
import { promisify } from 'node:util';
import { buggy, refuse, serve } from '../_kit/http.mjs';
import { migrate, sql, transaction } from '../_kit/pg.mjs';

const digest = (text) => createHash('sha256').update(text).digest('hex');
await migrate(`CREATE TABLE users (id int PRIMARY KEY, email text, password text, updated_at timestamptz DEFAULT now());
  CREATE TABLE sessions (digest text PRIMARY KEY, user_id int);
  CREATE TABLE resets (digest text PRIMARY KEY, user_id int, expires_at timestamptz, used_at timestamptz);
  INSERT INTO users VALUES (1, 'ann@example.com', 'old hash');
  INSERT INTO sessions VALUES ('${digest('old-session')}', 1);
  INSERT INTO resets VALUES ('${digest('token-from-the-email')}', 1, now() + interval '1 day')`);
serve({
  'POST /password': async ({ token, password }) => {
    const salt = randomBytes(16).toString('base64');
    // The low cost only saves CPU time.
    const hash = `$scrypt$${salt}$${(await promisify(scrypt)(password, salt, 32, { N: 16 })).toString('base64')}`;
    const reset = async (sql) => {
      const [row] = await sql('UPDATE resets SET used_at = now() WHERE digest = $1 AND used_at IS NULL AND expires_at > now() RETURNING user_id', digest(token));
      if (!row) refuse(410, 'link expired');
      await sql('UPDATE users SET password = $2, updated_at = now() WHERE id = $1', row.user_id, hash);
      await sql('DELETE FROM sessions WHERE user_id = $1', row.user_id);
    };
    await (buggy ? reset(sql) : transaction(reset));
  },
  'GET /me': async (_, { cookie }) => {
    const [user] = await sql('SELECT email FROM users JOIN sessions ON user_id = id WHERE digest = $1', digest(cookie.slice('sid='.length)));
    return user ?? refuse(401, 'signed out');
  },
});
