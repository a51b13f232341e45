// Function tests for 0.6.0. The first starts a traced program and reads a variable of the shell.
import { linearizable } from 'momus/checkers';
import { startCluster } from 'momus/cluster';
import { test } from 'momus/test';

test('lines', async ({ host, record, sleep }) => {
  const box = host('box');
  const append = (...args) => record('append', process.env.LINES_LABEL ?? null, async () => (await box.run('./append', ...args)).stdout);
  await append('sync');
  await append();
  await sleep('1 s');
  box.losePower();
  await box.restart();
  await append();
});

test('cluster', async ({ check, host }) => {
  const raft = await startCluster('raft', ['n1', 'n2', 'n3']);
  await raft.record('write', 1, { key: 'x', node: 'n1' });
  await host('n2').kill();
  await host('n2').restart();
  await raft.record('read', null, { key: 'x', node: 'n2' });
  await check(linearizable());
});
