import {
  type ZooKeeperConnection,
  ZooKeeperError,
} from '../../../../src/systems/servers/zookeeper/connection.ts';

/** Codes of `KeeperException`. */
const NO_NODE = -101;
const BAD_VERSION = -103;

interface Stored {
  readonly data: string;
  readonly version: number;
}

/** A server that follows others: it answers reads from what it has applied, and passes writes on to the leader. */
export class LaggingServer {
  private readonly committed = new Map<string, Stored>();
  private applied: ReadonlyMap<string, Stored> = new Map();
  /** What others do after the server has caught up and was read. */
  afterRead: () => void = () => {};

  /** A write by way of another server, which this one hears of when it catches up. */
  commit(path: string, value: unknown): void {
    const version = (this.committed.get(path)?.version ?? -1) + 1;
    this.committed.set(path, { data: JSON.stringify(value), version });
  }

  valueOf(path: string): unknown {
    const stored = this.committed.get(path);
    return stored === undefined ? undefined : JSON.parse(stored.data);
  }

  connection(): ZooKeeperConnection {
    const served = {
      catchUp: async () => {
        this.applied = new Map(this.committed);
      },
      read: async (path: string) => {
        const found = this.applied.get(path) ?? null;
        this.afterRead();
        return found;
      },
      children: async () => [...this.applied.keys()].map((path) => path.slice(1)),
      setData: async (path: string, data: string, version: number) => {
        if (this.committed.get(path)?.version !== version) throw new ZooKeeperError(BAD_VERSION);
        this.commit(path, JSON.parse(data));
      },
      delete: async (path: string) => {
        if (!this.committed.delete(path)) throw new ZooKeeperError(NO_NODE);
      },
    };
    return served as Partial<ZooKeeperConnection> as ZooKeeperConnection;
  }
}
