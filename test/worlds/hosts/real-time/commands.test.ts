// @module-tag slow
// @module-tag serial
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { runInRealTime } from '../../../../src/worlds/hosts/real-time/run-in-real-time.ts';
import { runInWorker } from '../../../../src/worlds/hosts/worker-process/run-in-worker.ts';
import { whyNoLinuxWorld } from '../../../../src/worlds/local/support.ts';
import { whyNoVirtualTime } from '../../../../src/worlds/traced/support.ts';
import { inWorld } from '../../../suite/tags.ts';
import { projectWith } from '../project-with.ts';

const FILES = {
  'it.test.mjs': `
import assert from 'node:assert/strict';
import { test } from 'momus/test';

test('it', async ({ host, sleep }) => {
  const client = host('client');
  const { stdout, stderr } = await client.run('sh', '-c', 'hostname; echo $X >&2', { env: { X: 'ä' } });
  assert.deepEqual([stdout, stderr], ['client\\n', 'ä\\n']);
  assert.equal((await client.run('node', 'sum.mjs', 1, 2)).stdout, '3\\n');
  await assert.rejects(client.run('cat', 'nowhere'), { exitCode: 1, message: /^cat on client ended with .*code 1: .*No such file/ });

  const work = client.run('sh', '-c', 'echo begun; echo begun >> begun; sleep 1000');
  const killed = assert.rejects(work, { exitCode: null, stdout: 'begun\\n', message: 'sh was killed with client' });
  await sleep('2 s');
  await client.restart();
  await killed;
  assert.equal((await client.run('cat', 'begun')).stdout, 'begun\\n');
});`,
  'sum.mjs': 'console.log(Number(process.argv[2]) + Number(process.argv[3]));',
};

const folder = () => join(projectWith([], FILES), 'it.test.mjs');
const run = {
  virtual: () => runInWorker({ file: folder(), test: 'it', seed: 1, traced: 'as needed' }),
  linux: () => runInRealTime({ file: folder(), test: 'it', seed: 1 }, 'linux'),
};
const unsupported = { virtual: await whyNoVirtualTime(), linux: whyNoLinuxWorld() };

for (const world of ['virtual', 'linux'] as const)
  test(
    `in the ${world} world a command gives what it printed, and is killed with its host for good`,
    inWorld(world),
    async ({ skip }) => {
      skip(unsupported[world] !== undefined, `needs the ${world} world: ${unsupported[world]}`);
      expect((await run[world]()).thrown).toBeUndefined();
    },
  );
