// A profile has a unique handle, with an index from handle to ID. The buggy rename claims the new handle, updates the profile
// and frees the old handle in three calls, so an interruption leaves a handle taken for good. The correct one uses a script.
// set: second
// variants: buggy=half-done|race correct
import { buggy, refuse, serve } from '../_kit/http.mjs';
import { redis } from '../_kit/redis.mjs';

const CREATE = `if redis.call('HSETNX', KEYS[1], ARGV[2], ARGV[1]) == 0 then return 0 end
  return redis.call('HSET', KEYS[2], 'id', ARGV[1], 'handle', ARGV[2], 'updatedAt', ARGV[3])`;
const RENAME = `local old = redis.call('HGET', KEYS[2], 'handle')
  if old == ARGV[2] then return 1 end
  if redis.call('HSETNX', KEYS[1], ARGV[2], ARGV[1]) == 0 then return 0 end
  redis.call('HSET', KEYS[2], 'handle', ARGV[2], 'updatedAt', ARGV[3])
  return redis.call('HDEL', KEYS[1], old)`;
const newId = () => `usr_${crypto.randomUUID().replaceAll('-', '').slice(0, 20)}`;
async function rename(id, handle, updatedAt) {
  if (!buggy) return redis.eval(RENAME, 2, 'handles', `user:${id}`, id, handle, updatedAt);
  const old = await redis.hget(`user:${id}`, 'handle');
  if (old === handle) return 1;
  if (!(await redis.hsetnx('handles', handle, id))) return 0;
  await redis.hset(`user:${id}`, { handle, updatedAt });
  await redis.hdel('handles', old);
  return 1;
}
serve({
  'POST /users': async ({ handle }) => {
    const id = newId();
    if (!(await redis.eval(CREATE, 2, 'handles', `user:${id}`, id, handle, new Date().toISOString()))) refuse(409, 'handle is taken');
    return { id, handle };
  },
  'PATCH /users/:id': async ({ id, handle }) => {
    if (!(await redis.exists(`user:${id}`))) refuse(404, 'not found');
    if (!(await rename(id, handle, new Date().toISOString()))) refuse(409, 'handle is taken');
    return { id, handle };
  },
  'GET /handles/:handle': async ({ handle }) => ({ handle, id: (await redis.hget('handles', handle)) ?? refuse(404, 'not found') }),
});
