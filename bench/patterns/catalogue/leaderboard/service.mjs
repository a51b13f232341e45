// A match result adds points to a player's total in a Redis sorted set, once per match, and joins a capped feed of recent
// results. The correct service does this in one Lua script. The buggy one records the match first and adds the points
// in a second call, so a retry after an interruption is ignored and the points are lost.
// set: third
// variants: buggy=half-done correct
import { buggy, refuse, serve } from '../_kit/http.mjs';
import { redis } from '../_kit/redis.mjs';

const DEDUPLICATION_SECONDS = 7 * 24 * 3600;
const CLAIM = "if not redis.call('SET', KEYS[1], ARGV[2], 'NX', 'EX', ARGV[4]) then return 0 end";
const APPLY = `redis.call('ZINCRBY', KEYS[2], ARGV[2], ARGV[1])
  redis.call('HINCRBY', KEYS[3], 'matches', 1)
  redis.call('HSET', KEYS[3], 'lastPlayedAt', ARGV[3])
  redis.call('XADD', KEYS[4], 'MAXLEN', '~', 1000, '*', 'player', ARGV[1], 'points', ARGV[2])
  return 1`;
redis.defineCommand('recordResult', { numberOfKeys: 4, lua: buggy ? APPLY : `${CLAIM}\n${APPLY}` });
const keyOf = (season, ...parts) => [`season:{${season}}`, ...parts].join(':');
async function standing(season, player) {
  const results = await redis.multi().zscore(keyOf(season, 'scores'), player).zrevrank(keyOf(season, 'scores'), player).hgetall(keyOf(season, 'player', player)).exec();
  const [points, rank, stats] = results.map(([error, value]) => { if (error) throw error; return value; });
  if (points === null) refuse(404, 'no results');
  return { player, points: Number(points), rank: rank + 1, matches: Number(stats.matches), lastPlayedAt: stats.lastPlayedAt };
}
serve({
  'POST /seasons/:season/results': async ({ season, match, player, points }) => {
    if (!match || !player || !Number.isInteger(points)) refuse(400, 'invalid result');
    const marker = keyOf(season, 'result', match, player);
    if (!buggy || (await redis.set(marker, points, 'EX', DEDUPLICATION_SECONDS, 'NX'))) {
      await redis.recordResult(marker, keyOf(season, 'scores'), keyOf(season, 'player', player), keyOf(season, 'feed'), player, points, new Date().toISOString(), DEDUPLICATION_SECONDS);
    }
  },
  'GET /seasons/:season/players/:player': ({ season, player }) => standing(season, player),
  'GET /seasons/:season/top': async ({ season }) => {
    const flat = await redis.zrevrange(keyOf(season, 'scores'), 0, 9, 'WITHSCORES');
    return Array.from({ length: flat.length / 2 }, (_, index) => ({ player: flat[2 * index], points: Number(flat[2 * index + 1]) }));
  },
});
