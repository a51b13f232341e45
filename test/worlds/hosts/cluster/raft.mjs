import assert from 'node:assert/strict';
import { linearizable } from 'momus/checkers';
import { startCluster } from 'momus/cluster';
import { test } from 'momus/test';

const NODES = ['n1', 'n2', 'n3'];

/** All nodes lose their power after a write. A service that is no part of the cluster has counted it, and lives on. */
const underPowerLoss =
  (bugs) =>
  async ({ host, sleep, check }) => {
    const count = async () => Number(await (await fetch('http://api/')).text());
    await host('api').start('counting.mjs');
    const raft = await startCluster('raft', NODES, { workload: 'register', bugs });
    await sleep('1 s');
    assert.equal(await raft.record('write', 7, { key: 'x' }), 7);
    assert.equal(await count(), 1);
    for (const node of NODES) host(node).losePower();
    await Promise.all(NODES.map((node) => host(node).restart()));
    await sleep('2 s');
    await raft.record('read', null, { key: 'x', node: 'n2' });
    assert.equal(await count(), 2);
    await check(linearizable());
  };

test('a correct raft', underPowerLoss([]));
test('a raft that never syncs', underPowerLoss(['log-not-fsynced']));
