import assert from 'node:assert/strict';
import { host, network, sleep } from 'momus/test';
import { call, leaderAmong, startCluster, write } from './cluster.mjs';

/** Reads from a deposed leader just before a delayed response from its own term reaches it. */
export async function readAtDeposedLeader({ usesLog }) {
  const { leader, followers } = await startCluster();
  const [successor, delayed] = followers;
  // A compare-and-set that changes nothing is a read through the log.
  const request = usesLog ? { f: 'cas', key: 'x', value: ['old', 'old'] } : { f: 'read', key: 'x' };
  await write(leader, 'old');
  assert.ifError((await call(leader, 'op', request)).error);
  await sleep('100 ms');

  await network.cut(delayed, leader, 'out');
  await sleep('300 ms');
  await network.cut(leader, delayed, 'out');
  // The brief pause places the partition just after the request that transfers the leadership.
  await host(successor).pause();
  const transfer = call(leader, 'transfer');
  await sleep('20 ms');
  await network.cut(leader, successor);
  await host(successor).resume();
  assert.ifError((await write(await leaderAmong(followers), 'new')).error);

  const read = call(leader, 'op', request);
  await sleep('10 ms');
  await network.heal(leader, delayed);
  await network.cut(leader, delayed, 'out');
  const [{ error, value }] = await Promise.all([read, transfer]);
  assert.ok(error || value === 'new', `a read returned "${value}" after "new" was acknowledged`);
}
