// A refresh token is exchanged once for a new pair of tokens. The buggy service reads it and replaces it in two steps, so
// two requests can both redeem it. The correct one rotates it in a script; a client that lost the response logs in again.
// set: independent
// variants: buggy=race correct
import { createHash, createHmac, randomBytes } from 'node:crypto';
import { buggy, refuse, reply, serve } from '../_kit/http.mjs';
import { redis } from '../_kit/redis.mjs';

const TTL = 30 * 86_400;
const ROTATE = `local user = redis.call('GETDEL', KEYS[1])
  if user then redis.call('SET', KEYS[2], user, 'EX', ARGV[1]) end
  return user`;
const keyOf = (token) => `refresh:${createHash('sha256').update(token).digest('hex')}`;
const sign = (payload) => createHmac('sha256', 'made up').update(payload).digest('base64url');
function tokensOf(user, refreshToken) {
  const iat = Math.floor(Date.now() / 1000);
  const payload = Buffer.from(JSON.stringify({ sub: user, iat, exp: iat + 3600 })).toString('base64url');
  return { accessToken: `${payload}.${sign(payload)}`, refreshToken, expiresIn: 3600 };
}
serve({
  'POST /login': async ({ user }) => {
    const token = randomBytes(32).toString('base64url');
    await redis.set(keyOf(token), user, 'EX', TTL);
    return reply(201, tokensOf(user, token), { 'cache-control': 'no-store' });
  },
  'POST /token': async ({ refreshToken }) => {
    const next = randomBytes(32).toString('base64url');
    const user = await (buggy ? redis.get(keyOf(refreshToken)) : redis.eval(ROTATE, 2, keyOf(refreshToken), keyOf(next), TTL));
    if (!user) refuse(401, 'invalid_grant');
    if (buggy) await redis.multi().del(keyOf(refreshToken)).set(keyOf(next), user, 'EX', TTL).exec();
    return reply(200, tokensOf(user, next), { 'cache-control': 'no-store' });
  },
  'GET /me': (_, { authorization = '' }) => {
    const [payload, signature] = authorization.slice('Bearer '.length).split('.');
    if (signature !== sign(payload)) refuse(401, 'invalid_token');
    const { sub, exp } = JSON.parse(Buffer.from(payload, 'base64url'));
    if (exp * 1000 < Date.now()) refuse(401, 'expired_token');
    return { user: sub };
  },
});
