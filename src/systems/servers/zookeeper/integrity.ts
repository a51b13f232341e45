import { setTimeout as sleep } from 'node:timers/promises';
import type { IntegrityCheck, NodeSite } from '../toolkit.ts';
import { statusOf } from './status.ts';

/** Sessions that expire still change the tree, so the servers are compared several times. */
const TRIES = 10;
const BETWEEN_TRIES = 500;

export const INTEGRITY: Readonly<Record<string, IntegrityCheck>> = {
  'equal-replicas': {
    about: 'servers that have applied the same transactions have the same number of znodes',
    async check(nodes) {
      let before = '';
      for (let i = 0; i < TRIES; i++) {
        const states = await Promise.all(nodes.map(stateOf));
        if (states.every(({ count }) => count === states[0]!.count)) return null;
        const counts = states.map(({ id, count }) => `${id} has ${count}`).join(', ');
        const now = `the servers have different numbers of znodes at zxid ${states[0]!.zxid}: ${counts}`;
        const isAtOneZxid = states.every(({ zxid }) => zxid === states[0]!.zxid);
        if (isAtOneZxid && now === before) return now;
        before = isAtOneZxid ? now : '';
        await sleep(BETWEEN_TRIES);
      }
      throw new Error('the servers never reached the same zxid');
    },
  },
};

async function stateOf(
  node: NodeSite,
): Promise<{ readonly id: string; readonly zxid: string; readonly count: string }> {
  const status = await statusOf(node);
  const [zxid, count] = [/^Zxid: (\w+)/m.exec(status)?.[1], /^Node count: (\d+)/m.exec(status)?.[1]];
  if (zxid === undefined || count === undefined) throw new Error(`${node.id} is not serving`);
  return { id: node.id, zxid, count };
}
