import { ConnectionError, type Login, type Server } from '../contents.ts';
import { RedisClient } from './client.ts';
import { millisecondsIn } from './key-reader.ts';
import { ErrorReply, type Reply } from './resp.ts';

const STATISTICS = ['INFO', 'commandstats'];

/**
 * Collects the names of modified keys from the invalidation messages of client-side caching (`CLIENT TRACKING` in broadcast mode, since
 * Redis 6). Unlike keyspace notifications, this changes no setting of the server, and other clients cannot observe it.
 */
export class KeyTracker {
  private readonly client: RedisClient;
  private readonly modified = new Set<string>();
  /** The statistics of `SWAPDB`, which sends no invalidations. */
  private swaps: string | undefined;
  private isExact = true;

  private constructor(client: RedisClient) {
    this.client = client;
    client.onPush = ({ elements: [kind, keys] }) => {
      if (kind !== 'invalidate') return;
      // A flush invalidates all keys without naming them.
      if (Array.isArray(keys)) for (const key of keys) this.modified.add(String(key));
      else this.isExact = false;
    };
  }

  /** Resolves to undefined if the server does not support tracking, or does not permit it. */
  static async start(server: Server, login: Login): Promise<KeyTracker | undefined> {
    const tracker = new KeyTracker(await RedisClient.connect(server, login));
    const replies = await tracker.client.send([
      ['HELLO', '3'],
      ['CLIENT', 'TRACKING', 'ON', 'BCAST'],
      ['TIME'],
      STATISTICS,
    ]);
    if (replies.some((reply) => reply instanceof ErrorReply)) return void tracker.client.close();
    tracker.swaps = swapsIn(replies.at(-1));
    return tracker;
  }

  /** The keys that were modified since the start, in any database, and the server's time in ms. Undefined if any key may have changed. */
  async poll(): Promise<{ readonly modified: ReadonlySet<string>; readonly now: number } | undefined> {
    if (!this.isExact) return undefined;
    try {
      const [time, statistics] = await this.client.send([['TIME'], STATISTICS]);
      if (this.isExact && swapsIn(statistics) === this.swaps)
        return { modified: this.modified, now: millisecondsIn(time) };
    } catch (error) {
      if (!(error instanceof ConnectionError)) throw error;
    }
    this.isExact = false;
    this.client.close();
    return undefined;
  }
}

function swapsIn(statistics: Reply | undefined): string | undefined {
  return /^cmdstat_swapdb:.*/m.exec(String(statistics))?.[0];
}
