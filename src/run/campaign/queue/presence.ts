import { hostname } from 'node:os';
import type { Redis } from 'ioredis';
import * as z from 'zod';
import { build } from '../build.ts';
import { PREFIX } from './redis.ts';

/** Interval of the announcements of a process, and the time after which one expires (ms). */
const ANNOUNCE_EVERY = 2_000;
const VALID_FOR = 20_000;

/** The announcement of a process at the queue. */
export type Presence = Readonly<z.output<typeof presenceSchema>>;

const presenceSchema = z.object({
  /** `host:pid`. */
  id: z.string().max(300),
  build: z.string().max(100),
  /** Number of chunks that a worker performs at once; 0 for a campaign. */
  threads: z.int().min(0).max(10_000),
  /** The name of a campaign. */
  campaign: z.string().max(300).optional(),
});

type Role = 'worker' | 'campaign';

/** Announces this process at the queue again and again, until `stop`. */
export async function announce(
  redis: Redis,
  role: Role,
  about: Pick<Presence, 'threads' | 'campaign'>,
): Promise<{ readonly id: string; stop(): Promise<void> }> {
  const presence: Presence = { ...about, id: `${hostname()}:${process.pid}`, build: build() };
  const key = `${PREFIX}:${role}:${presence.id}`;
  const send = () => redis.set(key, JSON.stringify(presence), 'PX', VALID_FOR);
  await send();
  const timer = setInterval(() => send().catch(() => {}), ANNOUNCE_EVERY);
  // The timer alone keeps no process running.
  timer.unref();
  return {
    id: presence.id,
    async stop() {
      clearInterval(timer);
      // Without a connection nothing can be deleted, and the announcement expires.
      if (redis.status === 'ready') await redis.del(key);
    },
  };
}

/** All processes of a role at the queue, of any build. Entries that are no announcement are left out. */
export async function present(redis: Redis, role: Role): Promise<Presence[]> {
  const found: Presence[] = [];
  let cursor = '0';
  do {
    const [next, keys] = await redis.scan(cursor, 'MATCH', `${PREFIX}:${role}:*`, 'COUNT', 1_000);
    cursor = next;
    const texts = keys.length === 0 ? [] : await redis.mget(keys);
    for (const text of texts) found.push(...read(text));
  } while (cursor !== '0');
  return found.sort((a, b) => (a.id < b.id ? -1 : 1));
}

function read(text: string | null): Presence[] {
  try {
    const parsed = presenceSchema.safeParse(JSON.parse(text ?? ''));
    return parsed.success ? [parsed.data] : [];
  } catch {
    return [];
  }
}
