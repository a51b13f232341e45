import { paddedJson } from '../shared/padding.ts';
import type { Attempt } from '../shared/server-client.ts';
import type { Completion } from '../toolkit.ts';
import { type ZooKeeperConnection, ZooKeeperError } from './connection.ts';

/** The value of a register, and its version; null and null where it was never written. */
export async function readRegister(
  connection: ZooKeeperConnection,
  path: string,
): Promise<{ readonly value: unknown; readonly version: number | null }> {
  const node = await connection.read(path);
  return node === null
    ? { value: null, version: null }
    : { value: JSON.parse(node.data), version: node.version };
}

/** Sets a register, or makes it where there is none; no node is ever removed. */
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
 * Replaces `from` by `to`. ZooKeeper compares versions only, so the client compares the values, and a `mismatch` is what it
 * has read: that must not be old, however the reads of the test are made.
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
      if (!(error instanceof ZooKeeperError && CHANGED.has(error.code))) throw error;
      // Somebody wrote in between, and nothing was done: look again.
      attempt.changes = false;
    }
  }
}

/** The errors by which ZooKeeper says that a node is no longer as it was read. */
export const CHANGED: ReadonlySet<string> = new Set(['NodeExists', 'BadVersion']);
