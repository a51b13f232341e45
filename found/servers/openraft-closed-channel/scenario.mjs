import assert from 'node:assert/strict';
import { faults, host, network, random, sleep } from 'momus/test';
import { call, leaderAmong, NODES } from '../openraft/scenario.mjs';

// No snapshot or purge happens by itself.
const SETTINGS = ['snapshot-every=1000', 'keep-logs=1000'];

/** Lets a follower with a higher vote return while the leader waits for its slow disk. */
export async function returnWithHigherVote({ purges }) {
  const founders = `founders=${NODES.map((node) => host(node).address)}`;
  const start = (node) =>
    host(node).start('openraft-kv', `self=${host(node).address}`, 'data=.', founders, ...SETTINGS);
  await Promise.all(NODES.map(start));
  const leader = await leaderAmong(NODES);
  const follower = NODES.find((node) => node !== leader);
  await call(leader, 'add', 0);
  await sleep('300 ms');

  for (const node of NODES) if (node !== follower) await network.cut(follower, node);
  await call(follower, 'elect');
  for (const value of [1, 2, 3, 4]) await call(leader, 'add', value);
  await call(leader, 'snapshot');
  await sleep(200 + random(100));

  const slow = faults({
    for: '1 s',
    'disk:kinds=slow,slow=500ms,spread=1,interval=1ms,duration=5s': [leader],
  });
  await sleep('10 ms');
  // After the purge, the follower needs a snapshot.
  if (purges) await call(leader, 'purge');
  call(leader, 'add', 5).catch(() => {});
  await sleep(random(100));
  await network.heal();
  await slow;
  await sleep('2 s');
  assert.ok((await call(leader, 'status')).value.applied >= 5, `${leader} has stopped`);
}
