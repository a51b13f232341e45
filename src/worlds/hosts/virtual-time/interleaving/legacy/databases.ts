import { without } from '../../../../../../checkers/comparison/differences.ts';
import type { TableChanges } from '../../../../../core/protocols/contents.ts';
import { ConnectionError } from '../../../../../core/protocols/contents.ts';
import type { LegacyLogin } from '../../../../../core/world/interleaving.ts';
import type { Simulation } from '../../../../sim/simulation.ts';
import { LOOPBACK } from '../../../../sim/sockets/address.ts';
import type { NetworkStack } from '../../../../sim/sockets/network-stack.ts';
import type { StreamSocket } from '../../../../sim/sockets/stream-socket.ts';
import { Connection } from '../connection.ts';
import { type Contents, MAX_ROWS, type Tables } from './contents.ts';
import { postgresContents } from './postgres-contents.ts';
import { redisContents } from './redis-contents.ts';

/** A database whose contents a trial compares. */
interface Database extends LegacyLogin {
  contents?: Contents | undefined;
  /** Its contents when the trial began, or before a client first used it. */
  before: Tables;
  readonly skipped: Set<string>;
}

/** Reads the contents of the PostgreSQL and Redis databases of a run, from their own hosts. */
export class Databases {
  private readonly sim: Simulation;
  private readonly networkOf: (host: string) => NetworkStack;
  /** The readable databases. */
  private readonly all: Database[] = [];
  /** The first read of each database by its key, or undefined once that read has ended. */
  private readonly firstReads = new Map<string, Promise<void> | undefined>();
  /** Why a database cannot be read, by its key. */
  private readonly failures = new Map<string, string>();
  private skippedIds = 0;

  constructor(sim: Simulation, networkOf: (host: string) => NetworkStack) {
    this.sim = sim;
    this.networkOf = networkOf;
  }

  /** The hosts whose databases `changes` reads. */
  get hosts(): string[] {
    return [...new Set(this.all.map(({ host }) => host))];
  }

  /** All rows that `changes` compares with. */
  get initialRows(): string[] {
    return this.all.flatMap(({ before }) => [...before.values()].flat());
  }

  /** Descriptions of the data that cannot be compared. */
  get unread(): string[] {
    const tables = this.all.flatMap(({ host, skipped }) =>
      [...skipped].map((name) => `${host}.${name}, which has more than ${MAX_ROWS} rows`),
    );
    return [...this.failures.values(), ...tables];
  }

  /** Reads the contents that `changes` compares with, unless they are known. */
  async begin(logins: readonly LegacyLogin[]): Promise<void> {
    for (const login of logins) if (this.sim.machines.has(login.host)) await this.firstRead(login);
  }

  /**
   * Reads a database before its first client can change it. Background work or an error handler may use a database that the test itself
   * has never used. Returns undefined if the client need not wait.
   */
  beforeUse(login: LegacyLogin, client: StreamSocket): Promise<void> | undefined {
    return this.firstRead(login)?.then(() => {
      // A kill has ended both the read and the client, so the contents are still unchanged.
      if (!client.isOpen && this.failures.delete(login.key)) this.firstReads.delete(login.key);
    });
  }

  /** Advances the sequences of all databases, including those that are found later. */
  async skipIds(count: number): Promise<void> {
    this.skippedIds = count;
    for (const database of [...this.all]) await this.skipIdsOf(database);
  }

  /** The rows that have changed since `begin`, by `HOST.TABLE`. `logins` are those of the run so far. */
  async changes(logins: readonly LegacyLogin[]): Promise<Record<string, TableChanges>> {
    await this.begin(logins);
    const changes = new Map<string, TableChanges>();
    const add = (name: string, added: readonly unknown[], removed: readonly unknown[]) => {
      const earlier = changes.get(name) ?? { added: [], removed: [] };
      if (added.length + removed.length > 0)
        changes.set(name, { added: [...earlier.added, ...added], removed: [...earlier.removed, ...removed] });
    };
    const parsed = (rows: readonly string[]) => rows.map((row) => JSON.parse(row));
    for (const database of this.all) {
      const { host, before, skipped } = database;
      const after = await this.read(database);
      if (typeof after === 'string') add(`${host}.unreadable`, [after], []);
      else
        for (const name of new Set([...before.keys(), ...after.keys()])) {
          const [old = [], current = []] = [before.get(name), after.get(name)];
          if (!skipped.has(name))
            add(`${host}.${name}`, parsed(without(current, old)), parsed(without(old, current)));
        }
    }
    return Object.fromEntries(changes);
  }

  private firstRead(login: LegacyLogin): Promise<void> | undefined {
    const { firstReads } = this;
    if (!firstReads.has(login.key))
      firstReads.set(
        login.key,
        this.add(login).then(() => void firstReads.set(login.key, undefined)),
      );
    return firstReads.get(login.key);
  }

  private async add(login: LegacyLogin): Promise<void> {
    const database: Database = { ...login, before: new Map(), skipped: new Set() };
    const tables = await this.read(database);
    if (typeof tables === 'string') {
      this.failures.set(login.key, `the database on ${login.host}, which cannot be read: ${tables}`);
      return;
    }
    database.before = tables;
    for (const [name, rows] of tables) if (rows.length > MAX_ROWS) database.skipped.add(name);
    await this.skipIdsOf(database);
    this.all.push(database);
  }

  private async skipIdsOf({ contents }: Database): Promise<void> {
    if (this.skippedIds > 0) await contents!.skipIds?.(this.skippedIds).catch(messageOf);
  }

  /** Returns the tables, or the reason why they cannot be read. It connects again if a restart has closed its connection. */
  private async read(database: Database): Promise<Tables | string> {
    const { protocol, host, address, port, login, skipped } = database;
    const first = await database.contents?.read(skipped).catch(messageOf);
    if (first instanceof Map) return first;
    const network = this.networkOf(host);
    const hasLoopback = network.listenerAt({ address: LOOPBACK, port }) !== undefined;
    const connect = async () => {
      const socket =
        port === 0
          ? network.connectUnix(address)
          : network.connect({ address: hasLoopback ? LOOPBACK : address, port });
      const open = protocol === 'postgres' ? postgresContents : redisContents;
      database.contents = await open(new Connection(this.sim, socket), login);
      return database.contents.read(skipped);
    };
    return connect().catch(messageOf);
  }
}

function messageOf(error: unknown): string {
  if (error instanceof ConnectionError) return error.message;
  throw error;
}
