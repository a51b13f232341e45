import type { Redis } from 'ioredis';
import { type Contents, consumerGroupsIn, REDIS_READS, readFullStream } from '../../toolkit.ts';
import { shortened } from '../shortened.ts';
import { fieldsOf } from './commands.ts';
import { DATABASES, DAY, YEAR } from './requests.ts';

/** Thrown while a hash still counts fields that have expired. Some replies depend on when the server removes them. */
export class ExpiringFields extends Error {}

/** Reads all keys with their values and expiries, and the functions. The connection must have database 0 selected. */
export async function dumpOf(redis: Redis): Promise<Contents> {
  const entries: [string, unknown][] = [];
  try {
    for (const database of DATABASES) {
      await redis.call('SELECT', database);
      const keys = (await redis.call('KEYS', '*')) as string[];
      const read = async (key: string) => {
        const [type, ttl] = await Promise.all([redis.call('TYPE', key), redis.call('PTTL', key)]);
        const entry = { value: await valueAt(redis, key, String(type)), expires: expiryOf(ttl) };
        entries.push([`${type} in database ${database} ${key}`, entry]);
      };
      await Promise.all(keys.sort().map(read));
    }
  } finally {
    await redis.call('SELECT', 0);
  }
  const libraries = ((await ifSupported(redis.call('FUNCTION', 'LIST'))) ?? []) as unknown[];
  for (const library of libraries) entries.push([`functions ${fieldsOf(library).library_name}`, true]);
  return Object.fromEntries(entries);
}

async function valueAt(redis: Redis, key: string, type: string): Promise<unknown> {
  switch (type) {
    case 'string':
      return shortened(String((await redis.getBuffer(key))?.toString('latin1')));
    case 'list':
      return redis.call(...REDIS_READS.list(key));
    case 'set':
      return ((await redis.call(...REDIS_READS.set(key))) as string[]).sort();
    case 'zset':
      return membersOf(await redis.call(...REDIS_READS.zset(key)));
    case 'hash':
      return hashAt(redis, key);
    case 'stream':
      return streamAt(redis, key);
    case 'array':
      return {
        next: await redis.call('ARNEXT', key),
        elements: await redis.call(...REDIS_READS.array(key)),
      };
    default:
      return null;
  }
}

/** Scores become numbers, because their text depends on the encoding, as in `-0` and `0`. */
function membersOf(reply: unknown): unknown {
  return Object.fromEntries(
    Object.entries(fieldsOf(reply)).map(([member, score]) => [
      member,
      String(Number(score) || score).replace(/^-0$/, '0'),
    ]),
  );
}

async function hashAt(redis: Redis, key: string): Promise<unknown> {
  const [reply, length] = await Promise.all([redis.call(...REDIS_READS.hash(key)), redis.call('HLEN', key)]);
  const values = fieldsOf(reply);
  const names = Object.keys(values);
  // The last field may just have expired. A hash that stays empty is a bug.
  if (length === 0) throw new ExpiringFields('a hash exists without any field');
  if (names.length !== length) throw new ExpiringFields('a hash still has expired fields');
  const ttls = (await ifSupported(redis.call('HPTTL', key, 'FIELDS', names.length, ...names))) as unknown[];
  return Object.fromEntries(
    names.map((name, i) => {
      const expires = expiryOf(ttls?.[i] ?? -1);
      return [name, expires === undefined ? values[name] : { value: values[name], expires }];
    }),
  );
}

/** Reads a stream with its consumer groups, without times and internal sizes. */
async function streamAt(redis: Redis, key: string): Promise<unknown> {
  const reply = await ifSupported(redis.call(...readFullStream(key)));
  if (reply === undefined) return redis.call(...REDIS_READS.stream(key));
  const { entries, ...info } = fieldsOf(reply);
  const groups = consumerGroupsIn(reply).map(({ name, lastDelivered, entriesRead, pending, consumers }) => {
    const deliveries = pending.map(({ id, consumer, count }) => [id, { consumer, count }]);
    return [name, { lastDelivered, entriesRead, pending: Object.fromEntries(deliveries), consumers }];
  });
  return {
    lastId: info['last-generated-id'],
    maxDeletedId: info['max-deleted-entry-id'],
    entriesAdded: info['entries-added'],
    entries: Object.fromEntries(
      (entries as [string, string[]][]).map(([id, fields]) => [id, shortened(fields.join(' '))]),
    ),
    groups: Object.fromEntries(groups),
  };
}

/** Rounds the time to live to the units in which requests set it, so that it does not change during a run. */
function expiryOf(ttl: unknown): string | undefined {
  const time = Number(ttl);
  if (time < 0) return undefined;
  return time > 100 * YEAR
    ? `${Math.round((Date.now() + time) / YEAR)} years after 1970`
    : `in ${Math.round(time / DAY)} days`;
}

/** Resolves to undefined if this version lacks the command. */
function ifSupported(reply: Promise<unknown>): Promise<unknown> {
  return reply.catch((error: Error) => {
    if (!/^ERR (unknown (sub)?command|syntax error)/i.test(error.message)) throw error;
  });
}
