import type { Queue, QueueEvents, Worker } from 'bullmq';
import type { Redis } from 'ioredis';
import { UsageError } from '../../../core/errors/usage-error.ts';
import { inQuotes } from '../../../core/text/in-quotes.ts';
import type { NpmPackage } from '../../../core/world/process-deployment.ts';
import { refuseOld } from '../../../worlds/local/npm-packages.ts';
import { build } from '../build.ts';
import type { ChunkAnswer, SentChunk } from './messages.ts';

/** Prefix of all keys of Momus in Redis. */
export const PREFIX = 'momus';

/** Lifetime of the lock of a chunk, ms. A worker renews it twice in this time; when it expires, the worker is dead and another takes the chunk. */
const LOCK = 20_000;
/** Interval at which workers look for chunks whose worker is dead (ms). */
const LOOK_FOR_DEAD = 3_000;
/** Number of workers that may die of one chunk before it is given up. */
const MAX_DEATHS = 5;
/** Lifetime of results that nobody fetches (s). */
export const FORGET_AFTER = 3_600;

/** Time limit of closing, since a broken connection can't be closed properly (ms). */
const CLOSING = 2_000;
/** Longest pause between two attempts to reconnect (ms). */
const RECONNECT = 2_000;

/** Start of the error text of a chunk that a worker gives back: nothing is wrong with its runs, and another worker may take it. */
export const GIVEN_BACK = 'given back: ';

export type ChunkQueue = Queue<SentChunk, ChunkAnswer>;

/** The queue at a Redis or Valkey server. */
export interface QueueServer {
  readonly redis: Redis;
  /** The campaign's end. */
  readonly queue: ChunkQueue;
  /** Events for chunks that are over. */
  events(): Promise<QueueEvents>;
  /** The worker's end, which performs up to `concurrency` chunks at once. The content of a job may come from anybody. */
  worker(perform: (job: unknown) => Promise<ChunkAnswer>, concurrency: number): Promise<Worker>;
  close(): Promise<void>;
}

/**
 * Connects to the server. The queue is named by the build of Momus, so no worker ever gets a chunk of another build.
 * Throws a `UsageError` when nobody answers there, or when the packages for it are not installed.
 */
export async function connectQueue(url: string): Promise<QueueServer> {
  const { bullmq, ioredis } = await load();
  let isClosing = false;
  // Otherwise a connection that is broken when it is closed would be tried for ever, and the process would never end.
  const retryStrategy = (times: number) => (isClosing ? null : Math.min(times * 200, RECONNECT));
  // Early releases of version 5 export the class by this name alone.
  const redis = await connect(ioredis.default.default, url, retryStrategy);
  const name = `chunks-${build()}`;
  const connection = { ...addressOf(url), maxRetriesPerRequest: null, retryStrategy };
  const options = { connection, prefix: PREFIX };
  const queue: ChunkQueue = new bullmq.Queue(name, {
    ...options,
    defaultJobOptions: { removeOnComplete: { age: FORGET_AFTER }, removeOnFail: { age: FORGET_AFTER } },
  });
  // Connections come back by themselves; answers arrive after that.
  const opened: (() => Promise<unknown>)[] = [() => queue.close()];
  queue.on('error', () => {});
  return {
    redis,
    queue,
    async events() {
      const events = new bullmq.QueueEvents(name, options);
      events.on('error', () => {});
      opened.push(() => events.close());
      await events.waitUntilReady();
      return events;
    },
    async worker(perform, concurrency) {
      const worker = new bullmq.Worker<unknown, ChunkAnswer>(name, ({ data }) => perform(data), {
        ...options,
        concurrency,
        lockDuration: LOCK,
        stalledInterval: LOOK_FOR_DEAD,
        maxStalledCount: MAX_DEATHS,
      });
      worker.on('error', () => {});
      // Chunks under way can't be handed over to a server that is away.
      opened.push(() => worker.close(redis.status !== 'ready'));
      await worker.waitUntilReady();
      return worker;
    },
    async close() {
      isClosing = true;
      await settledWithin(
        CLOSING,
        opened.map((close) => close()),
      );
      redis.disconnect();
    },
  };
}

/** Waits for promises, but no longer than this (ms). */
async function settledWithin(most: number, promises: readonly Promise<unknown>[]): Promise<void> {
  await new Promise<void>((resolve) => {
    const timer = setTimeout(resolve, most);
    void Promise.allSettled(promises).then(() => {
      clearTimeout(timer);
      resolve();
    });
  });
}

/** The parts of the address: early releases of BullMQ 5 take no URL, and would wait for a server on this machine. */
function addressOf(url: string) {
  const { protocol, hostname, port, username, password, pathname } = new URL(url);
  return {
    // IPv6 addresses stand in brackets.
    host: hostname.replace(/^\[|\]$/g, ''),
    port: port === '' ? 6379 : Number(port),
    db: Number(pathname.slice(1)),
    ...(username === '' ? {} : { username: decodeURIComponent(username) }),
    ...(password === '' ? {} : { password: decodeURIComponent(password) }),
    ...(protocol === 'rediss:' ? { tls: {} } : {}),
  };
}

/** The address without its password. */
export function shownUrl(url: string): string {
  return url.replace(/\/\/[^@/]*@/, '//');
}

/** Packages that a queue needs besides Momus. */
export const QUEUE_PACKAGES: readonly NpmPackage[] = [
  { name: 'bullmq', version: '6.7.0', oldest: '4.0.0' },
  { name: 'ioredis', version: '6.0.0', oldest: '4.11.2' },
];

async function load() {
  refuseOld('--queue', QUEUE_PACKAGES);
  try {
    const [bullmq, ioredis] = await Promise.all([import('bullmq'), import('ioredis')]);
    return { bullmq, ioredis };
  } catch (cause) {
    throw new UsageError('--queue needs two more packages: npm install bullmq ioredis', {
      cause,
    });
  }
}

async function connect(
  RedisClient: typeof Redis,
  url: string,
  retry: (times: number) => number | null,
): Promise<Redis> {
  if (!/^rediss?:\/\//.test(url))
    throw new UsageError(`--queue: ${inQuotes(shownUrl(url))} is not an address; write redis://host:6379`);
  let connected = false;
  const redis = new RedisClient(url, {
    lazyConnect: true,
    maxRetriesPerRequest: null,
    // A server that can't be reached at first is a mistake of the user's; later it will come back.
    retryStrategy: (times) => (connected ? retry(times) : null),
  });
  let why = 'no answer';
  redis.on('error', (error: Error) => {
    why = error.message || String((error as NodeJS.ErrnoException).code);
  });
  try {
    await redis.connect();
    await redis.ping();
    connected = true;
    return redis;
  } catch (cause) {
    redis.disconnect();
    const said = why === 'no answer' ? (cause as Error).message : why;
    throw new UsageError(`--queue: can't reach Redis at ${shownUrl(url)}: ${said}; is the server running?`, {
      cause,
    });
  }
}
