import type { Attempt } from '../shared/server-client.ts';
import type { Completion } from '../toolkit.ts';
import { type ZooKeeperConnection, ZooKeeperError } from './connection.ts';

/** Queue elements are sequential znodes below the root, named with this prefix and a sequence number. */
const PREFIX = 'queue-';

/** The width of the zero-padded sequence number. */
const DIGITS = 10;

export function enqueue(connection: ZooKeeperConnection, value: unknown): Promise<void> {
  return connection.createSequential(`/${PREFIX}`, JSON.stringify(value));
}

/**
 * Dequeues the first element, following ZooKeeper's queue recipe: the client that deletes a znode owns its element.
 * Sequence numbers only grow, so all earlier elements are already taken. The server catches up first, so that `empty`
 * is never reported from stale data.
 */
export async function dequeue(connection: ZooKeeperConnection, attempt: Attempt): Promise<Completion> {
  for (;;) {
    await connection.catchUp();
    const names = (await connection.children('/')).filter((name) => name.startsWith(PREFIX));
    if (names.length === 0) return { type: 'fail', error: 'empty' };
    for (const name of names.sort(byNumber)) {
      const node = await connection.read(`/${name}`);
      if (node === null) continue;
      attempt.changes = true;
      try {
        await connection.delete(`/${name}`);
        return { type: 'ok', value: JSON.parse(node.data) };
      } catch (error) {
        if (!(error instanceof ZooKeeperError && error.code === 'NoNode')) throw error;
        // Another client dequeued this element first.
        attempt.changes = false;
      }
    }
  }
}

function byNumber(a: string, b: string): number {
  return Number(a.slice(-DIGITS)) - Number(b.slice(-DIGITS));
}
