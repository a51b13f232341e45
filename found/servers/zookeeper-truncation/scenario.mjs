import assert from 'node:assert/strict';
import { host, network, sleep } from 'momus/test';
import { openSession } from '../zookeeper/client.mjs';

/** zk3 catches up from a snapshot, and then leads zk1, whose last transaction is only in that snapshot. */
export async function leadAfterSnapshot(...jvmOptions) {
  // Java caches failed lookups, so all hosts must exist before the first server starts.
  const hosts = [1, 2, 3].map((id) => host(`zk${id}`));
  const start = (id) => hosts[id - 1].start('sh', '../zookeeper/start.sh', id, 3, ...jvmOptions);
  await Promise.all([start(1), start(3)]);
  const first = await openSession('zk3');
  await start(2);
  await openSession('zk2');

  // The leader zk3 logs a transaction that is never committed, so it will need a snapshot.
  await partition('zk3', ['zk1', 'zk2'], () => first.create('/uncommitted', 'x').catch(() => {}));
  await (await openSession('zk2')).create('/acknowledged', 'x');

  // zk3 receives the snapshot, and then logs transactions that zk1 misses.
  await network.heal();
  await sleep('5 s');
  await partition('zk1', ['zk2', 'zk3']);
  await (await openSession('zk3')).create('/later', 'x');

  // zk3 has the longer history, and wins the election.
  await partition('zk2', ['zk3']);
  await network.heal('zk1', 'zk3');
  await sleep('5 s');
  await network.heal();
  const paths = await (await openSession('zk1')).list();
  assert.ok(paths.includes('/acknowledged'), `zk1 has lost /acknowledged, and has only ${paths}`);
}

/** Cuts a server off, runs `meanwhile`, and resets the connections so that no server waits for a timeout. */
async function partition(server, others, meanwhile) {
  for (const other of others) await network.cut(server, other);
  await meanwhile?.();
  for (const other of others) await network.reset(server, other);
  await sleep('1 s');
}
