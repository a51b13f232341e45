// After a login, the guest's cart is merged into the user's cart. The buggy service adds the lines one by one and then deletes
// the guest's cart, so a retry or a second tab doubles quantities. The correct one moves all lines in a script.
// set: second
// variants: buggy=race|half-done correct
import { buggy, refuse, reply, serve } from '../_kit/http.mjs';
import { redis } from '../_kit/redis.mjs';

const TTL = 14 * 86_400;
const MERGE = `local lines = redis.call('HGETALL', KEYS[1])
  for i = 1, #lines, 2 do redis.call('HINCRBY', KEYS[2], lines[i], lines[i + 1]) end
  redis.call('DEL', KEYS[1])
  redis.call('EXPIRE', KEYS[2], ARGV[1])`;
const guestCart = ({ cookie = '' }) => `cart:guest:${/\bguest=([\w-]+)/.exec(cookie)?.[1] ?? refuse(400, 'no guest cookie')}`;
const cartOf = (headers) => (headers['x-user'] ? `cart:user:${headers['x-user']}` : guestCart(headers));
serve({
  'PUT /cart/items/:sku': async ({ sku, quantity }, headers) => {
    await redis.multi().hset(cartOf(headers), sku, quantity).expire(cartOf(headers), TTL).exec();
    return { sku, quantity };
  },
  'POST /cart/merge': async (_, headers) => {
    if (!headers['x-user']) refuse(401, 'login required');
    const [from, to] = [guestCart(headers), cartOf(headers)];
    if (buggy) {
      for (const [sku, quantity] of Object.entries(await redis.hgetall(from))) await redis.hincrby(to, sku, quantity);
      await redis.multi().del(from).expire(to, TTL).exec();
    } else await redis.eval(MERGE, 2, from, to, TTL);
    return reply(204, undefined, { 'set-cookie': 'guest=; Max-Age=0; Path=/; HttpOnly' });
  },
  'GET /cart': async (_, headers) => {
    const lines = Object.entries(await redis.hgetall(cartOf(headers))).sort();
    return reply(200, { items: lines.map(([sku, quantity]) => ({ sku, quantity: Number(quantity) })) }, { 'cache-control': 'private, no-store' });
  },
});
