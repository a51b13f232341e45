// @module-tag slow
import { join } from 'node:path';
import { expect, test } from 'vitest';
import type { TestTask } from '../../../src/core/function-test/run/task.ts';
import { runInWorker } from '../../../src/worlds/hosts/worker-process/run-in-worker.ts';
import { TRACING } from '../../suite/requirements.ts';
import { keepProjects } from '../node/project.ts';
import { failureOf } from './failure-of.ts';
import { projectWith } from './project-with.ts';

keepProjects();

/** Runs a test whose project has `main.mjs`, and returns its failure. */
async function failureWith(main: string, body: string, settings: Partial<TestTask> = {}) {
  const folder = projectWith([], {
    'main.mjs': `import fs from 'node:fs/promises'; import net from 'node:net'; ${main}`,
    'it.test.mjs': `import assert from 'node:assert/strict'; import { once } from 'node:events'; import net from 'node:net';
      import { test } from 'momus/test'; test('it', async ({ host }) => { ${body} });`,
  });
  return failureOf(
    await runInWorker({ file: join(folder, 'it.test.mjs'), test: 'it', seed: 1, ...settings }),
  );
}

const START = `await host('api').start('main.mjs');`;

test.each([
  ['main();', 2_500],
  ['main();', 5_500],
  ['await main();', 5_500],
])('start waits for a service that calls %s and reads files for %i ms', async (call, ms) => {
  const main = `async function main() {
    while (performance.now() < ${ms}) await fs.stat('main.mjs');
    setTimeout(() => net.createServer().listen(80), 700);
  } ${call}`;
  expect(await failureWith(main, `${START} await once(net.connect(80, 'api'), 'connect');`)).toBeUndefined();
});

test('start does not wait for a worker that writes files', async () => {
  const main = `(async () => { for (;;) await fs.writeFile('data', 'a'); })();`;
  const body = `const before = Date.now(); ${START} assert.ok(Date.now() - before < 1_500); await host('api').kill();`;
  expect(await failureWith(main, body)).toBeUndefined();
});

test.runIf(TRACING.isMet())(
  'a traced client reaches traced and simulated servers that listen on localhost',
  async () => {
    const main = `net.createServer().listen(8001, 'localhost', () =>
    net.connect(8001, 'localhost', () => net.connect(8000, 'localhost', () => process.exit())));`;
    const body = `await host('api').run(() => once(net.createServer((socket) => socket.end()).listen(8000, 'localhost'), 'listening'));
    await host('api').run('main.mjs');`;
    expect(await failureWith(main, body, { world: 'virtual' })).toBeUndefined();
  },
);
