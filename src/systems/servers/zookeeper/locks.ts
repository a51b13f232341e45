import type { LockStore, Resource } from '../shared/leased-locks.ts';
import { type ZooKeeperConnection, ZooKeeperError } from './connection.ts';
import { CONFLICT_ERRORS } from './registers.ts';

interface Sessions {
  /** Opens a new session for a lock grant. */
  openSession(): Promise<ZooKeeperConnection>;
  /** The client's own session. */
  connection(): Promise<ZooKeeperConnection>;
}

/**
 * Implements each lock as an ephemeral znode, which disappears with the session that created it. Each grant has its own
 * session, which sends no heartbeats, so it expires no sooner than one session timeout after the request. The fencing
 * token is the ID of the transaction that created the znode (its zxid).
 */
export function zookeeperLocks({ openSession, connection }: Sessions): LockStore<ZooKeeperConnection> {
  return {
    async acquire(name) {
      const session = await openSession();
      try {
        return { token: await session.createEphemeral(`/lock-${name}`), entry: session };
      } catch (error) {
        await session.endSession();
        if (error instanceof ZooKeeperError && error.code === 'NodeExists') return null;
        throw error;
      }
    },
    async release(name, session) {
      try {
        // The delete fails if the session has expired, because the znode and the connection are then gone.
        await session.delete(`/lock-${name}`);
        return true;
      } catch (error) {
        if (error instanceof ZooKeeperError && LOCK_LOST.has(error.code)) return false;
        throw error;
      } finally {
        await session.endSession();
      }
    },
    async resource(name) {
      const path = `/resource-${name}`;
      const clientSession = await connection();
      const read = await clientSession.read(path);
      return {
        current: read === null ? null : (JSON.parse(read.data) as Resource),
        async replace(replacement) {
          try {
            if (read === null) await clientSession.create(path, JSON.stringify(replacement));
            else await clientSession.setData(path, JSON.stringify(replacement), read.version);
            return true;
          } catch (error) {
            if (error instanceof ZooKeeperError && CONFLICT_ERRORS.has(error.code)) return false;
            throw error;
          }
        },
      };
    },
  };
}

const LOCK_LOST: ReadonlySet<string> = new Set(['NoNode', 'SessionExpired']);
