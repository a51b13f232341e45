// @module-tag slow
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { runInWorker } from '../../../src/worlds/hosts/worker-process/run-in-worker.ts';
import { project } from '../node/project.ts';

const FILES = {
  'api.mjs': `
import { createServer } from 'node:http';
createServer((request, response) => response.end()).listen(80);`,
  'errors.test.mjs': `
import { test } from 'momus/test';

test('two requests', async ({ host, record }) => {
  await host('one').start('api.mjs');
  host('other');
  const both = async () => {
    await fetch('http://one/', { method: 'PUT', body: '1' });
    await fetch('http://other/', { method: 'PUT', body: '1' });
  };
  await record('both', 1, both);
  await record('other', 1, () => fetch('http://other/'));
  await host('ann').run(() => record('both', 1, both));
  await host('ann').run(() => record('other', 1, () => fetch('http://other/')));
});`,
};

test('a refused connection proves that nothing happened only if nothing was sent before', async () => {
  const file = join(project(FILES), 'errors.test.mjs');
  const { history } = await runInWorker({ file, test: 'two requests', seed: 1 });
  const ends = Array.from({ length: history.length }, (_, i) => history.op(i)).filter(
    ({ type, process }) => type !== 'invoke' && process !== 'nemesis',
  );
  expect(ends.map(({ f, type, error }) => [f, type, error])).toEqual([
    ['both', 'info', 'ECONNREFUSED'],
    ['other', 'fail', 'ECONNREFUSED'],
    ['both', 'info', 'ECONNREFUSED'],
    ['other', 'fail', 'ECONNREFUSED'],
  ]);
});
