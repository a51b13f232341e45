import assert from 'node:assert/strict';
import { host, network, sleep } from 'momus/test';
import { call, leaderAmong, startCluster, write } from '../hashicorp-raft/cluster.mjs';

/** Leaves uncommitted entries on an isolated leader, which must then catch up from a snapshot. */
export async function catchUpFromSnapshot({ uncommitted }) {
  const { leader, followers } = await startCluster('-trailing-logs=5');
  await write(leader, 0);
  for (const node of followers) await network.cut(leader, node);
  await Promise.all(Array.from({ length: uncommitted }, () => write(leader, 0)));
  // Discard the requests that are still in flight.
  await host(leader).kill();
  for (const node of followers) await network.reset(leader, node);

  const successor = await leaderAmong(followers);
  for (let n = 1; n <= 10; n++) assert.ifError((await write(successor, n)).error);
  assert.ifError((await call(successor, 'snapshot')).error);
  assert.ifError((await write(successor, 11)).error);
  await network.heal();
  await host(leader).restart();

  const indexOf = async (node) => (await call(node, 'status')).value.index;
  do {
    await sleep('100 ms');
    const installs = host(leader).output.split('Installed remote snapshot').length - 1;
    assert.ok(installs < 20, `${leader} installed the same snapshot ${installs} times`);
  } while ((await indexOf(leader)) < (await indexOf(successor)));
}
