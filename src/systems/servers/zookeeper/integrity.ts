import { setTimeout as sleep } from 'node:timers/promises';
import type { IntegrityCheck, NodeLocation } from '../toolkit.ts';
import { SESSION_TIMEOUT, ZooKeeperConnection } from './connection.ts';
import { statusOf } from './status.ts';

/** The maximum number of comparisons. A mismatch is retried because expiring sessions may still change the tree. */
const MAX_TRIES = 10;

/** The pause between comparisons, in ms. */
const RETRY_DELAY = 500;

/** A server acknowledges a write only after it has applied all earlier transactions. */
export async function hasCaughtUp({ address }: NodeLocation, signal: AbortSignal): Promise<boolean> {
  const connection = await ZooKeeperConnection.open(address, SESSION_TIMEOUT, signal);
  await connection.catchUp().finally(() => connection.endSession());
  return true;
}

export const INTEGRITY: Readonly<Record<string, IntegrityCheck>> = {
  'equal-replicas': {
    about: 'servers that have applied the same transactions have the same number of znodes',
    async check(nodes) {
      let previousDifference = '';
      for (let i = 0; i < MAX_TRIES; i++) {
        const states = await Promise.all(nodes.map(stateOf));
        if (states.every(({ count }) => count === states[0]!.count)) return null;
        const counts = states.map(({ id, count }) => `${id} has ${count}`).join(', ');
        const difference = `the servers have different numbers of znodes at zxid ${states[0]!.zxid}: ${counts}`;
        const isAtOneZxid = states.every(({ zxid }) => zxid === states[0]!.zxid);
        if (isAtOneZxid && difference === previousDifference) return difference;
        previousDifference = isAtOneZxid ? difference : '';
        await sleep(RETRY_DELAY);
      }
      throw new Error('the servers never reached the same zxid');
    },
  },
};

async function stateOf(
  node: NodeLocation,
): Promise<{ readonly id: string; readonly zxid: string; readonly count: string }> {
  const status = await statusOf(node);
  const [zxid, count] = [/^Zxid: (\w+)/m.exec(status)?.[1], /^Node count: (\d+)/m.exec(status)?.[1]];
  if (zxid === undefined || count === undefined) throw new Error(`${node.id} is not serving`);
  return { id: node.id, zxid, count };
}
