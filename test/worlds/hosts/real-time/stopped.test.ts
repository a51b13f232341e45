// @module-tag slow
// @module-tag serial
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { runInRealTime } from '../../../../src/worlds/hosts/real-time/run-in-real-time.ts';
import { runInWorker } from '../../../../src/worlds/hosts/worker-process/run-in-worker.ts';
import { projectWith } from '../project-with.ts';

const FILES = {
  'it.test.mjs': `
import { test } from 'momus/test';
const options = { timeLimit: '1000h', running: { hosts: {} } };
test('endless', options, async ({ sleep }) => { for (;;) await sleep(1); });
test('short', () => {});`,
};

const taskOf = (name: string) => ({ file: join(projectWith([], FILES), 'it.test.mjs'), test: name, seed: 1 });

test('a run in virtual time ends that is stopped while it waits for its process', async () => {
  await runInWorker(taskOf('short'));
  const stopping = new AbortController();
  const running = runInWorker(taskOf('endless'), { signal: stopping.signal });
  stopping.abort();
  await expect(running).rejects.toThrow('stopped');
});

test('a run in real time ends that was stopped before it began', async () => {
  const running = runInRealTime(taskOf('endless'), 'running', { signal: AbortSignal.abort() });
  await expect(running).rejects.toThrow('stopped');
});
