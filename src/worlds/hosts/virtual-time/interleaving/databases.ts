import {
  ConnectionError,
  type Contents,
  type Server,
  type TableChanges,
} from '../../../../core/protocols/contents.ts';
import type { DatabaseLogin } from '../../../../core/world/interleaving.ts';
import { LOOPBACK } from '../../../sim/sockets/address.ts';
import type { StreamSocket } from '../../../sim/sockets/stream-socket.ts';
import { Connection } from './connection.ts';
import { passwordsIn } from './passwords.ts';
import { loadedProtocols } from './protocols.ts';
import type { InterleaverHosts } from './trial-setting.ts';

/** The state of one database or one disk. */
interface Store {
  readonly host: string;
  readonly contents: Contents;
}

/** Reads the databases and the files of a run. A database is read from its own host. */
export class Databases {
  private readonly hosts: InterleaverHosts;
  private readonly databases: Store[] = [];
  private readonly disks = new Map<string, Store>();
  /** The first read of each database by its key, or undefined once that read has ended. */
  private readonly firstReads = new Map<string, Promise<void> | undefined>();
  /** Why a database cannot be read, by its key. */
  private readonly failures = new Map<string, string>();
  private variant = 0;

  constructor(hosts: InterleaverHosts) {
    this.hosts = hosts;
  }

  /** The hosts whose database servers are read. */
  get servers(): string[] {
    return [...new Set(this.databases.map(({ host }) => host))];
  }

  /** Descriptions of the data that cannot be compared. */
  get unread(): string[] {
    const parts = this.stores.flatMap(({ host, contents }) =>
      contents.unread.map((part) => `${part} (on ${host})`),
    );
    return [...this.failures.values(), ...parts];
  }

  get temporary(): string[] {
    return this.stores.flatMap(({ host, contents: { transient = [] } }) =>
      transient.map((table) => `${host}.${table}`),
    );
  }

  private get stores(): Store[] {
    return [...this.databases, ...this.disks.values()];
  }

  /** Remembers the state of the databases that are new. */
  async begin(logins: Iterable<DatabaseLogin>): Promise<void> {
    for (const login of logins) if (this.hosts.names.includes(login.host)) await this.firstRead(login);
  }

  addDisk(host: string, contents: Contents): Promise<void> {
    this.disks.set(host, { host, contents });
    return contents.begin();
  }

  /**
   * Reads a database before its first client can change it. Background work or an error handler may use a database that the test itself
   * has never used. Returns undefined if the client need not wait.
   */
  beforeUse(login: DatabaseLogin, client: StreamSocket): Promise<void> | undefined {
    return this.firstRead(login)?.then(() => {
      // A kill has ended both the read and the client, so the contents are still unchanged.
      if (!client.isOpen && this.failures.delete(login.key)) this.firstReads.delete(login.key);
    });
  }

  /** Advances the sequences of all databases, including those that are found later. */
  async varyIds(variant: number): Promise<void> {
    this.variant = variant;
    for (const { contents } of [...this.databases]) await contents.varyIds?.(variant).catch(messageOf);
  }

  /** The rows that have changed since `begin`, by `HOST.TABLE`. */
  async changes(): Promise<Record<string, TableChanges>> {
    const changes = new Map<string, TableChanges>();
    for (const { host, contents } of this.stores) {
      const tables = await contents
        .changes()
        .catch((error) => ({ unreadable: { added: [messageOf(error)], removed: [] } }));
      for (const [table, own] of Object.entries(tables)) {
        const { added = [], removed = [] } = changes.get(`${host}.${table}`) ?? {};
        changes.set(`${host}.${table}`, {
          ...own,
          added: [...added, ...own.added],
          removed: [...removed, ...own.removed],
        });
      }
    }
    return Object.fromEntries(changes);
  }

  private firstRead(login: DatabaseLogin): Promise<void> | undefined {
    const { firstReads } = this;
    if (!firstReads.has(login.key))
      firstReads.set(
        login.key,
        this.add(login).then(() => void firstReads.set(login.key, undefined)),
      );
    return firstReads.get(login.key);
  }

  private async add(login: DatabaseLogin): Promise<void> {
    const protocol = loadedProtocols().protocols.find(({ name }) => name === login.protocol)!;
    const contents = protocol.contents!(this.serverOf(login), login.login);
    const failure = await contents.begin().catch(messageOf);
    if (failure !== undefined) {
      this.failures.set(login.key, `the database on ${login.host}, which cannot be read: ${failure}`);
      return;
    }
    if (this.variant > 0) await contents.varyIds?.(this.variant).catch(messageOf);
    this.databases.push({ host: login.host, contents });
  }

  private serverOf({ host, address, port }: DatabaseLogin): Server {
    const { hosts } = this;
    const { network } = hosts.add(host);
    const programsOn = (name: string) => [
      { env: hosts.containerEnvOf(hosts.add(name)), args: [] },
      ...hosts.runningOn(hosts.add(name)).map(({ program }) => program),
    ];
    return {
      connect(path = port === 0 ? address : undefined) {
        const hasLoopback = network.listenerAt({ address: LOOPBACK, port }) !== undefined;
        const endpoint = { address: hasLoopback ? LOOPBACK : address, port };
        return new Connection(
          hosts.sim,
          path === undefined ? network.connect(endpoint) : network.connectUnix(path),
        );
      },
      environment: Object.assign({}, ...programsOn(host).map(({ env }) => env)),
      passwords: passwordsIn([host, ...hosts.names].flatMap(programsOn)),
    };
  }
}

function messageOf(error: unknown): string {
  if (error instanceof ConnectionError) return error.message;
  throw error;
}
