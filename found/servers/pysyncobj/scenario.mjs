import assert from 'node:assert/strict';
import { network, sleep } from 'momus/test';
import { add, call, leaderAmong, read, startCluster } from './cluster.mjs';

/** Sends a write to an isolated leader, and lets that node catch up from its successor. */
export async function writeAtIsolatedLeader({ compacts }) {
  const { leader, followers } = await startCluster();
  for (const node of followers) await network.cut(leader, node);
  for (const node of followers) await network.reset(leader, node);

  const successor = await leaderAmong(followers);
  for (let n = 0; n < 5; n++) await add(successor, n);
  if (compacts) await call(successor, 'compact');
  const write = add(leader, 'uncommitted');
  await sleep('500 ms');
  await network.heal();

  const { error } = await write;
  await sleep('2 s');
  const { value } = await read(successor);
  assert.ok(error || value.includes('uncommitted'), `the acknowledged element is missing from [${value}]`);
}
