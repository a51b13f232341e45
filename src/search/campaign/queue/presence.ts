import { hostname } from 'node:os';
import type { Redis } from 'ioredis';
import * as z from 'zod';
import { buildId } from '../build.ts';
import { PREFIX } from './redis.ts';

/** The interval between heartbeats, and the TTL of a heartbeat's Redis key, in ms. */
const HEARTBEAT_INTERVAL = 2_000;
const HEARTBEAT_TTL = 20_000;

/** The heartbeat that each worker and each campaign process writes to Redis. */
export type Presence = Readonly<z.output<typeof presenceSchema>>;

const presenceSchema = z.object({
  /** `host:pid`. */
  id: z.string().max(300),
  build: z.string().max(100),
  /** The number of chunks that a worker performs concurrently. A campaign process reports 0. */
  threads: z.int().min(0).max(10_000),
  /** The campaign's name. Absent for a worker. */
  campaign: z.string().max(300).optional(),
});

type Role = 'worker' | 'campaign';

/** Writes this process's heartbeat to Redis periodically, until `stop` is called. */
export async function announce(
  redis: Redis,
  role: Role,
  details: Pick<Presence, 'threads' | 'campaign'>,
): Promise<{ readonly id: string; stop(): Promise<void> }> {
  const presence: Presence = { ...details, id: `${hostname()}:${process.pid}`, build: buildId() };
  const key = `${PREFIX}:${role}:${presence.id}`;
  const send = () => redis.set(key, JSON.stringify(presence), 'PX', HEARTBEAT_TTL);
  await send();
  const timer = setInterval(() => send().catch(() => {}), HEARTBEAT_INTERVAL);
  // The heartbeat must not keep the process alive.
  timer.unref();
  return {
    id: presence.id,
    async stop() {
      clearInterval(timer);
      // If Redis is unreachable, leave the key to expire.
      if (redis.status === 'ready') await redis.del(key);
    },
  };
}

/** Lists the live processes with this role, whatever their build. Malformed heartbeats are skipped. */
export async function liveProcesses(redis: Redis, role: Role): Promise<Presence[]> {
  const found: Presence[] = [];
  let cursor = '0';
  do {
    const [next, keys] = await redis.scan(cursor, 'MATCH', `${PREFIX}:${role}:*`, 'COUNT', 1_000);
    cursor = next;
    const texts = keys.length === 0 ? [] : await redis.mget(keys);
    for (const text of texts) found.push(...parseHeartbeat(text));
  } while (cursor !== '0');
  return found.sort((a, b) => (a.id < b.id ? -1 : 1));
}

function parseHeartbeat(text: string | null): Presence[] {
  try {
    const parsed = presenceSchema.safeParse(JSON.parse(text ?? ''));
    return parsed.success ? [parsed.data] : [];
  } catch {
    return [];
  }
}
