// A full class has a waitlist. A cancellation promotes the first waiting member and queues an email in the same transaction.
// The buggy service promotes in a second transaction, so an interruption leaves a free place while members are waiting.
// set: third
// variants: buggy=race|half-done correct
import { buggy, every, post, refuse, serve } from '../_kit/http.mjs';
import { migrate, sql, transaction } from '../_kit/pg.mjs';

await migrate(`CREATE TABLE classes (id int PRIMARY KEY, title text, capacity int NOT NULL);
  CREATE TABLE enrollments (id bigserial PRIMARY KEY, class_id int REFERENCES classes, member text NOT NULL, status text NOT NULL,
    created_at timestamptz DEFAULT now(), promoted_at timestamptz, cancelled_at timestamptz);
  CREATE UNIQUE INDEX ON enrollments (class_id, member) WHERE status <> 'cancelled';
  CREATE TABLE emails (id uuid PRIMARY KEY DEFAULT gen_random_uuid(), member text, class_id int, attempts int NOT NULL DEFAULT 0,
    next_attempt_at timestamptz DEFAULT now(), sent_at timestamptz, last_error text);
  INSERT INTO classes VALUES (1, 'Pottery', 1); INSERT INTO enrollments (class_id, member, status) VALUES (1, 'ann', 'confirmed')`);
const withClass = (id, work) => transaction(async (sql) => {
  const [course] = await sql('SELECT * FROM classes WHERE id = $1 FOR UPDATE', id);
  return work(sql, course ?? refuse(404, 'not found'));
});
const freePlaces = async (sql, course) =>
  Math.max(0, course.capacity - (await sql("SELECT count(*)::int AS taken FROM enrollments WHERE class_id = $1 AND status = 'confirmed'", course.id))[0].taken);
async function promote(sql, course) {
  const promoted = await sql(`UPDATE enrollments SET status = 'confirmed', promoted_at = now()
    WHERE id IN (SELECT id FROM enrollments WHERE class_id = $1 AND status = 'waiting' ORDER BY id LIMIT $2) RETURNING member`, course.id, await freePlaces(sql, course));
  for (const { member } of promoted) await sql('INSERT INTO emails (member, class_id) VALUES ($1, $2)', member, course.id);
}
every(5_000, async () => {
  // Claiming an email also schedules its next attempt, with exponential backoff.
  const due = await sql(`UPDATE emails SET attempts = attempts + 1, next_attempt_at = now() + interval '20 seconds' * power(2, least(attempts, 8))
    WHERE id IN (SELECT id FROM emails WHERE sent_at IS NULL AND next_attempt_at <= now() LIMIT 10 FOR UPDATE SKIP LOCKED) RETURNING *`);
  await Promise.all(due.map(({ id, member, class_id }) => post('http://mail/send', { to: member, template: 'place-available', class_id }, { 'idempotency-key': id }).then(
    () => sql('UPDATE emails SET sent_at = now() WHERE id = $1', id),
    (error) => sql('UPDATE emails SET last_error = $2 WHERE id = $1', id, error.message),
  )));
});
serve({
  'PUT /classes/:id/members/:member': ({ id, member }) => withClass(id, async (sql, course) => {
    const [existing] = await sql("SELECT id, member, status FROM enrollments WHERE class_id = $1 AND member = $2 AND status <> 'cancelled'", id, member);
    if (existing) return existing;
    const status = (await freePlaces(sql, course)) ? 'confirmed' : 'waiting';
    return (await sql('INSERT INTO enrollments (class_id, member, status) VALUES ($1, $2, $3) RETURNING id, member, status', id, member, status))[0];
  }),
  'DELETE /classes/:id/members/:member': async ({ id, member }) => {
    const cancelled = await withClass(id, async (sql, course) => {
      const [row] = await sql("UPDATE enrollments SET status = 'cancelled', cancelled_at = now() WHERE class_id = $1 AND member = $2 AND status <> 'cancelled' RETURNING id", id, member);
      if (row && !buggy) await promote(sql, course);
      return row;
    });
    if (cancelled && buggy) await withClass(id, promote);
  },
  'GET /classes/:id/members': ({ id }) => sql("SELECT member, status FROM enrollments WHERE class_id = $1 AND status <> 'cancelled' ORDER BY id", id),
});
