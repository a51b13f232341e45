import assert from 'node:assert/strict';
import { host, network, sleep } from 'momus/test';

export const NODES = ['a', 'b', 'c'];
// No election, snapshot or purge happens by itself.
const SETTINGS = ['heartbeat=500', 'snapshot-every=1000', 'keep-logs=1000'];

/** Lets a deposed leader reach a follower that has missed six writes and the election. */
export async function replicateAfterDeposal({ purges }) {
  const founders = `founders=${NODES.map((node) => host(node).address)}`;
  const start = (node) =>
    host(node).start('openraft-kv', `self=${host(node).address}`, 'data=.', founders, ...SETTINGS);
  await Promise.all(NODES.map(start));
  const leader = await leaderAmong(NODES);
  const [successor, behind] = NODES.filter((node) => node !== leader);
  const add = async (value) => assert.deepEqual(await call(leader, 'add', value), { value: null });
  await add(0);
  await sleep('1 s');

  await host(behind).kill();
  const secondBackoff = sleep('600 ms');
  for (const value of [1, 2, 3]) await add(value);
  await call(leader, 'snapshot');
  await sleep('100 ms');
  for (const value of [4, 5, 6]) await add(value);
  // The replication task backs off for 500 ms at a time. During its second backoff, it holds a request for all six entries.
  await secondBackoff;

  await network.cut(successor, behind);
  await call(successor, 'elect');
  // A read contacts the successor, whose higher vote deposes the leader.
  while ((await call(leader, 'status')).value.leads) await call(leader, 'elements');
  if (purges) await call(leader, 'purge');
  await host(behind).restart();
  await sleep('1 s');
  await network.heal();
  const { applied } = (await call(await leaderAmong(NODES), 'status')).value;
  await sleep('5 s');
  assert.ok((await call(behind, 'status')).value.applied >= applied, `${behind} has not caught up`);
}

export async function leaderAmong(nodes) {
  for (;;) {
    for (const node of nodes) if ((await call(node, 'status')).value.leads) return node;
    await sleep('100 ms');
  }
}

export async function call(node, f, value) {
  return (await fetch(`http://${node}:8080/`, { method: 'POST', body: JSON.stringify({ f, value }) })).json();
}
