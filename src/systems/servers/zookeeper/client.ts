import { ConnectedClient } from '../shared/connected-client.ts';
import { hasFencingToken, LeasedLocks } from '../shared/leased-locks.ts';
import type { Attempt } from '../shared/server-client.ts';
import {
  CONNECTION_ERRORS,
  type Completion,
  type Invocation,
  type KnownError,
  type ServerClientContext,
} from '../toolkit.ts';
import { ZooKeeperConnection, ZooKeeperError } from './connection.ts';
import { zookeeperLocks } from './locks.ts';
import type { Settings } from './parameters.ts';
import { dequeue, enqueue } from './queue.ts';
import { compareAndSet, readRegister, writeRegister } from './registers.ts';

/** Known errors of ZooKeeper and its connection. After any other error, the outcome of a write is indeterminate. */
const ERRORS: readonly KnownError[] = [
  // No request is sent before the session is established.
  { match: 'no session', name: 'no-session', definite: true },
  { match: 'the connection was closed', name: 'connection-closed', definite: false },
  { match: 'BadVersion', name: 'conflict', definite: true },
  { match: 'NodeExists', name: 'conflict', definite: true },
  { match: 'NoNode', name: 'conflict', definite: true },
  { match: 'SessionExpired', name: 'session-expired', definite: true },
  { match: 'ConnectionLoss', name: 'connection-loss', definite: false },
  { match: 'OperationTimeout', name: 'operation-timeout', definite: false },
  ...CONNECTION_ERRORS,
];

/** Elements of the set are children of the root with this prefix. */
const ELEMENT_PREFIX = 'element-';

/** A client for registers, a set, a queue and locks, all stored as znodes directly below the root. */
export class ZooKeeperClient extends ConnectedClient<ZooKeeperConnection> {
  private readonly syncsBeforeRead: boolean;
  private readonly padding: number;
  private readonly locks: LeasedLocks<ZooKeeperConnection>;
  private readonly lockSessions = new Set<ZooKeeperConnection>();

  constructor(context: ServerClientContext, { sync, lease, padding }: Settings) {
    super(context, ERRORS);
    this.syncsBeforeRead = sync;
    this.padding = padding;
    const store = zookeeperLocks({
      openSession: async () => {
        const session = await ZooKeeperConnection.open(this.node.address, lease / 1e6);
        this.lockSessions.add(session);
        return session;
      },
      connection: () => this.connected(),
    });
    this.locks = new LeasedLocks(store, lease);
  }

  override async close(): Promise<void> {
    await super.close();
    for (const session of this.lockSessions) session.close();
  }

  protected connect(): Promise<ZooKeeperConnection> {
    return ZooKeeperConnection.open(this.node.address);
  }

  protected disconnect(connection: ZooKeeperConnection): void {
    connection.close();
  }

  /** An error response from the server leaves the connection usable. */
  protected override survives(error: unknown): boolean {
    return error instanceof ZooKeeperError;
  }

  protected async performOn(
    connection: ZooKeeperConnection,
    { f, key, value }: Invocation,
    attempt: Attempt,
  ): Promise<Completion> {
    const register = `/register-${key}`;
    switch (f) {
      case 'read': {
        if (this.syncsBeforeRead) await connection.sync(key === undefined ? '/' : register);
        return {
          type: 'ok',
          value:
            key === undefined ? await readSet(connection) : (await readRegister(connection, register)).value,
        };
      }
      case 'write':
        attempt.changes = true;
        if (hasFencingToken(value)) return this.locks.write(String(key), value);
        await writeRegister(connection, register, value, this.padding);
        return { type: 'ok' };
      case 'cas':
        return compareAndSet(
          connection,
          register,
          value as readonly [unknown, unknown],
          attempt,
          this.padding,
        );
      case 'add':
        attempt.changes = true;
        await connection.create(`/${ELEMENT_PREFIX}${value}`, '');
        return { type: 'ok' };
      case 'enqueue':
        attempt.changes = true;
        await enqueue(connection, value);
        return { type: 'ok' };
      case 'dequeue':
        return dequeue(connection, attempt);
      case 'acquire':
        attempt.changes = true;
        return this.locks.acquire(String(key));
      case 'release':
        attempt.changes = true;
        return this.locks.release(String(key), value as number);
      default:
        throw new Error(`ZooKeeper does not serve ${f}`);
    }
  }
}

async function readSet(connection: ZooKeeperConnection): Promise<number[]> {
  const names = await connection.children('/');
  return names
    .filter((name) => name.startsWith(ELEMENT_PREFIX))
    .map((name) => Number(name.slice(ELEMENT_PREFIX.length)));
}
