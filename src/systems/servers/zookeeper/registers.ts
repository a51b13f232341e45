import { paddedJson } from '../shared/padding.ts';
import type { Attempt } from '../shared/server-client.ts';
import type { Completion } from '../toolkit.ts';
import { type ZooKeeperConnection, ZooKeeperError } from './connection.ts';

/** Reads a register's value and version. Both are null if it was never written. */
export async function readRegister(
  connection: ZooKeeperConnection,
  path: string,
): Promise<{ readonly value: unknown; readonly version: number | null }> {
  const node = await connection.read(path);
  return node === null
    ? { value: null, version: null }
    : { value: JSON.parse(node.data), version: node.version };
}

/** Writes a register, and creates its znode if it does not exist. Register znodes are never deleted. */
export async function writeRegister(
  connection: ZooKeeperConnection,
  path: string,
  value: unknown,
  padding = 0,
): Promise<void> {
  const data = paddedJson(value, padding);
  try {
    await connection.setData(path, data);
  } catch (error) {
    if (!(error instanceof ZooKeeperError && error.code === 'NoNode')) throw error;
    await connection.create(path, data);
  }
}

/**
 * Replaces `from` with `to`. ZooKeeper compares only versions, so the client compares the values itself. The server
 * always catches up first, whatever the `sync` parameter says, so that `mismatch` is never reported from stale data.
 */
export async function compareAndSet(
  connection: ZooKeeperConnection,
  path: string,
  [from, to]: readonly [from: unknown, to: unknown],
  attempt: Attempt,
  padding = 0,
): Promise<Completion> {
  for (;;) {
    await connection.catchUp();
    const { value, version } = await readRegister(connection, path);
    if (value !== from) return { type: 'fail', error: 'mismatch' };
    attempt.changes = true;
    try {
      if (version === null) await connection.create(path, paddedJson(to, padding));
      else await connection.setData(path, paddedJson(to, padding), version);
      return { type: 'ok' };
    } catch (error) {
      if (!(error instanceof ZooKeeperError && CONFLICT_ERRORS.has(error.code))) throw error;
      // Another client wrote in between, and this write had no effect, so retry.
      attempt.changes = false;
    }
  }
}

/** The errors that mean that a znode has changed since it was read. */
export const CONFLICT_ERRORS: ReadonlySet<string> = new Set(['NodeExists', 'BadVersion']);
