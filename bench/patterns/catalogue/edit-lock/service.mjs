// An editor locks a wiki page for 15 minutes, and another editor can take the lock over. The buggy release checks the token
// and then deletes the key, so it can delete the new owner's lock. The correct one compares and deletes in a script.
// set: second
// variants: buggy=race correct
import { randomUUID } from 'node:crypto';
import { buggy, refuse, serve } from '../_kit/http.mjs';
import { redis } from '../_kit/redis.mjs';

// An owner who repeats the request keeps the token and renews the lease.
const ACQUIRE = `local owner = redis.call('HGET', KEYS[1], 'owner')
  if owner ~= ARGV[1] then
    if owner and ARGV[4] ~= 'true' then return false end
    redis.call('HSET', KEYS[1], 'owner', ARGV[1], 'token', ARGV[2], 'since', ARGV[3])
  end
  redis.call('EXPIRE', KEYS[1], 900)
  return redis.call('HMGET', KEYS[1], 'token', 'since')`;
const RELEASE = `if redis.call('HGET', KEYS[1], 'token') == ARGV[1] then redis.call('DEL', KEYS[1]) end`;
serve({
  'PUT /pages/:page/lock': async ({ page, takeOver = false }, { 'x-user': owner }) => {
    const lock = await redis.eval(ACQUIRE, 1, `lock:${page}`, owner, randomUUID(), new Date().toISOString(), String(takeOver));
    const [token, since] = lock ?? refuse(423, 'page is being edited');
    return { owner, token, since };
  },
  'DELETE /pages/:page/lock': async ({ page }, { 'lock-token': token }) => {
    if (!buggy) await redis.eval(RELEASE, 1, `lock:${page}`, token);
    else if ((await redis.hget(`lock:${page}`, 'token')) === token) await redis.del(`lock:${page}`);
  },
  'GET /pages/:page/lock': async ({ page }) => {
    const [owner, since] = await redis.hmget(`lock:${page}`, 'owner', 'since');
    return { owner, since };
  },
});
