import {
  ConnectionError,
  type Contents,
  EXPIRY_FIELD,
  type Login,
  type Server,
  type TableChanges,
} from '../contents.ts';
import { RedisClient } from './client.ts';
import { type Entry, KeyReader } from './key-reader.ts';
import { KeyTracker } from './key-tracker.ts';
import { nameOf, tableOf, timeOf } from './rows.ts';

/** A database with more keys is not read. */
const MAX_KEYS = 500_000;

/** A database with more keys is tracked. Reading fewer costs less than the invalidation messages. */
const MAX_UNTRACKED_KEYS = 200;

/** Reads one database of a Redis server. Each key is a row. */
export class RedisContents implements Contents {
  private readonly server: Server;
  private readonly login: Login;
  private readonly blindSpots = new Set<string>();
  private readonly reader = new KeyReader(this.blindSpots);
  private client: RedisClient | undefined;
  private tracker: KeyTracker | undefined;
  /** Undefined if the database is too large. */
  private initial: ReadonlyMap<string, Entry> | undefined;
  /** The initial keys that can change without an invalidation message. An expired key has none until the server removes it. */
  private volatile: (readonly [string, Entry])[] = [];

  constructor(server: Server, login: Login) {
    this.server = server;
    this.login = login;
  }

  get unread(): string[] {
    return [...this.blindSpots];
  }

  begin(): Promise<void> {
    return this.connected(async (client) => {
      let keys = await this.reader.list(client);
      if (keys.length > MAX_KEYS)
        return void this.blindSpots.add(`the keys, of which there are more than ${MAX_KEYS}`);
      if (keys.length > MAX_UNTRACKED_KEYS) {
        this.tracker ??= await KeyTracker.start(this.server, this.login);
        // Keys may have been added before the tracking began.
        keys = await this.reader.list(client);
      }
      this.initial = await this.reader.read(client, keys, new Map());
      this.volatile = [...this.initial].filter(
        ([, entry]) => entry.isUntracked || entry.expiry !== undefined,
      );
    });
  }

  async changes(): Promise<Record<string, TableChanges>> {
    const { initial } = this;
    if (initial === undefined) return {};
    const tracked = await this.modifiedKeys();
    return this.connected(async (client) => {
      const keys = new Set(tracked ?? (await this.reader.list(client)));
      const current = await this.reader.read(client, keys, initial);
      const changed = [...(tracked === undefined ? new Set([...keys, ...initial.keys()]) : keys)].filter(
        (key) => !isSame(initial.get(key), current.get(key)),
      );
      const tables = new Map<string, { added: unknown[]; removed: unknown[] }>();
      for (const key of changed.sort()) {
        const name = tableOf(key);
        const table = tables.get(name) ?? { added: [], removed: [] };
        tables.set(name, table);
        if (current.has(key)) table.added.push(rowOf(key, current.get(key)!));
        if (initial.has(key)) table.removed.push(rowOf(key, initial.get(key)!));
      }
      return Object.fromEntries(tables);
    });
  }

  /** The keys that may have changed, or undefined if all may have. */
  private async modifiedKeys(): Promise<string[] | undefined> {
    const polled = await this.tracker?.poll();
    if (polled === undefined) return undefined;
    const unreported = this.volatile.filter(
      ([, entry]) => entry.isUntracked || entry.expiry![0] <= polled.now,
    );
    return [...polled.modified, ...unreported.map(([key]) => key)];
  }

  /** Runs `read` on the existing connection, and on a new one if that fails, as it does after a restart. */
  private async connected<T>(read: (client: RedisClient) => Promise<T>): Promise<T> {
    const isNew = this.client === undefined;
    this.client ??= await RedisClient.connect(this.server, this.login);
    try {
      return await read(this.client);
    } catch (error) {
      this.client.close();
      this.client = undefined;
      if (isNew || !(error instanceof ConnectionError)) throw error;
      return this.connected(read);
    }
  }
}

function isSame(a: Entry | undefined, b: Entry | undefined): boolean {
  if (a === undefined || b === undefined) return a === b;
  if (a.type !== b.type || a.json !== b.json) return false;
  if (a.expiry === undefined || b.expiry === undefined) return a.expiry === b.expiry;
  return a.expiry[0] <= b.expiry[1] && b.expiry[0] <= a.expiry[1];
}

function rowOf(key: string, { json, expiry }: Entry): unknown {
  return {
    ...nameOf(key),
    ...JSON.parse(json),
    ...(expiry !== undefined && { [EXPIRY_FIELD]: timeOf(expiry[0]) }),
  };
}
