// Each request saves its session with a rolling expiry. In the buggy service, a request that overlaps a logout creates
// the session again. The correct one saves the session only if it still exists.
// set: independent
// variants: buggy=race correct
import { randomBytes } from 'node:crypto';
import { buggy, refuse, reply, serve } from '../_kit/http.mjs';
import { redis } from '../_kit/redis.mjs';

const TTL = 86_400;
const keyOf = (cookie = '') => `sess:${/sid=([\w-]+)/.exec(cookie)?.[1]}`;
serve({
  'POST /login': async ({ user }) => {
    const id = randomBytes(24).toString('base64url');
    await redis.set(`sess:${id}`, JSON.stringify({ user, createdAt: Date.now(), lastSeenAt: Date.now() }), 'EX', TTL);
    return reply(200, { user }, { 'set-cookie': `sid=${id}; Path=/; HttpOnly; SameSite=Lax` });
  },
  'GET /account': async (_, { cookie }) => {
    const session = JSON.parse(await redis.get(keyOf(cookie))) ?? refuse(401, 'signed out');
    await redis.set(keyOf(cookie), JSON.stringify({ ...session, lastSeenAt: Date.now() }), 'EX', TTL, ...(buggy ? [] : ['XX']));
    return { user: session.user, signedInAt: session.createdAt };
  },
  'POST /logout': async (_, { cookie }) => {
    await redis.del(keyOf(cookie));
    return reply(204, undefined, { 'set-cookie': 'sid=; Path=/; Max-Age=0' });
  },
});
