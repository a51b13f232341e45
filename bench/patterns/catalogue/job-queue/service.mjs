// An invitation and its email job are stored atomically in Redis. The buggy worker pops the job before it sends the email,
// so a failure loses the email. The correct one removes the job afterwards, and the mailer deduplicates by the job's ID.
// set: independent
// variants: buggy=half-done correct
import { randomUUID } from 'node:crypto';
import { buggy, every, post, refuse, reply, serve } from '../_kit/http.mjs';
import { redis } from '../_kit/redis.mjs';

const INVITE = `if redis.call('HSETNX', KEYS[1], ARGV[1], ARGV[2]) == 0 then return 0 end
  return redis.call('RPUSH', KEYS[2], ARGV[2])`;
every(5000, async () => {
  for (let job; (job = await (buggy ? redis.lpop('jobs:email') : redis.lindex('jobs:email', 0))); ) {
    const { id, email } = JSON.parse(job);
    await post('http://mailer/messages', { to: email, template: 'invitation', link: `https://example.com/join/${id}` }, { 'idempotency-key': id });
    if (!buggy) await redis.lrem('jobs:email', 1, job);
  }
});
serve({
  'POST /invitations': async ({ email }) => {
    const invitation = { id: randomUUID(), email, createdAt: Date.now() };
    if (!(await redis.eval(INVITE, 2, 'invitations', 'jobs:email', email, JSON.stringify(invitation)))) refuse(409, 'already invited');
    return reply(202, invitation, { location: `/invitations/${invitation.id}` });
  },
});
