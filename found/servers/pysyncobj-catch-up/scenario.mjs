import assert from 'node:assert/strict';
import { network, sleep } from 'momus/test';
import { add, leaderAmong, read, startCluster } from '../pysyncobj/cluster.mjs';

/** Leaves one uncommitted entry on an isolated leader, which then misses 20 entries of its successor. */
export async function catchUpAfterConflict({ batchBytes }) {
  const { leader, followers } = await startCluster({ appendEntriesBatchSizeBytes: batchBytes });
  for (const node of followers) await network.cut(leader, node);
  const uncommitted = add(leader, 'uncommitted');
  const successor = await leaderAmong(followers);
  await Promise.all([uncommitted, ...Array.from({ length: 20 }, (_, n) => add(successor, n))]);
  for (const node of followers) await network.reset(leader, node);
  await network.heal();

  await sleep('15 s');
  assert.ifError((await read(successor)).error);
  const { error } = await read(leader);
  assert.ok(!error, `${leader} has not caught up 15 s after the partition: ${error}`);
}
