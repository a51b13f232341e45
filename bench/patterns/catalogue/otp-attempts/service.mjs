// A login code is sent by SMS and allows two guesses. The buggy service counts a guess after checking it, so parallel
// guesses exceed the limit. The correct one checks and counts in a script. An abandoned challenge expires in 10 minutes.
// set: second
// variants: buggy=race correct
import { createHmac, randomBytes, randomInt, randomUUID } from 'node:crypto';
import { buggy, post, refuse, reply, serve } from '../_kit/http.mjs';
import { redis } from '../_kit/redis.mjs';

const TTL = 600;
const MAX_GUESSES = 2;
const GUESS = `local phone, digest, guesses = unpack(redis.call('HMGET', KEYS[1], 'phone', 'digest', 'guesses'))
  if not phone then return 'expired' end
  if tonumber(guesses) >= tonumber(ARGV[2]) then return 'locked' end
  if digest ~= ARGV[1] then redis.call('HINCRBY', KEYS[1], 'guesses', 1) return 'wrong' end
  redis.call('DEL', KEYS[1])
  redis.call('SET', KEYS[2], phone, 'EX', 86400)
  return 'ok'`;
const digestOf = (id, code) => createHmac('sha256', 'made up').update(`${id}:${code}`).digest('hex');
async function guess(key, sessionKey, digest) {
  if (!buggy) return redis.eval(GUESS, 2, key, sessionKey, digest, MAX_GUESSES);
  const challenge = await redis.hgetall(key);
  if (!challenge.phone) return 'expired';
  if (Number(challenge.guesses) >= MAX_GUESSES) return 'locked';
  if (challenge.digest !== digest) {
    await redis.hincrby(key, 'guesses', 1);
    return 'wrong';
  }
  await redis.multi().del(key).set(sessionKey, challenge.phone, 'EX', 86_400).exec();
  return 'ok';
}
serve({
  'POST /challenges': async ({ phone }) => {
    const id = randomUUID();
    const code = randomInt(100_000, 1_000_000);
    await redis.multi().hset(`otp:${id}`, { phone, digest: digestOf(id, code), guesses: 0 }).expire(`otp:${id}`, TTL).exec();
    await post('http://sms/messages', { to: phone, text: `Your login code is ${code}` }, { 'idempotency-key': id });
    return reply(201, { id, expiresAt: new Date(Date.now() + TTL * 1000).toISOString() });
  },
  'POST /challenges/:id/verify': async ({ id, code }) => {
    const session = randomBytes(24).toString('base64url');
    const outcome = await guess(`otp:${id}`, `session:${session}`, digestOf(id, code));
    if (outcome === 'expired') refuse(410, 'code expired');
    if (outcome === 'locked') refuse(429, 'too many attempts');
    if (outcome === 'wrong') refuse(401, 'wrong code');
    return reply(200, { session }, { 'cache-control': 'no-store' });
  },
});
