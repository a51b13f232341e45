// @module-tag slow
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { fingerprint } from '../../../../histories/fingerprint.ts';
import { runInWorker } from '../../../../src/worlds/hosts/worker-process/run-in-worker.ts';
import { project } from '../../node/project.ts';

const FILES = {
  'it.test.mjs': `
import { test } from 'momus/test';
test('long', async ({ record, sleep }) => {
  for (let i = 0; i < 1500; i++) await record('count', i, () => sleep('1 ms'));
});`,
};

/** The processes in which this thread runs tests. */
function testProcesses(): number[] {
  const children = readFileSync('/proc/thread-self/children', 'latin1').match(/\d+/g) ?? [];
  return children
    .filter((pid) => readFileSync(`/proc/${pid}/cmdline`, 'latin1').includes('serve.js'))
    .map(Number);
}

test.runIf(process.platform === 'linux')(
  'a run whose used process fails begins anew; where a new process fails too, that is reported',
  async () => {
    const task = { file: join(project(FILES), 'it.test.mjs'), test: 'long', seed: 1 };
    const failing = (times: number) => {
      const counts = { failures: 0, restarts: 0 };
      const listeners = {
        onEvent({ index }: { index: number }) {
          if (index > 0 || counts.failures === times) return;
          counts.failures++;
          for (const pid of testProcesses()) process.kill(pid, 'SIGSEGV');
        },
        onRestart: () => void counts.restarts++,
      };
      return { counts, result: runInWorker(task, listeners) };
    };
    const whole = await runInWorker(task);
    const once = failing(1);
    expect(fingerprint((await once.result).history)).toBe(fingerprint(whole.history));
    expect(once.counts).toEqual({ failures: 1, restarts: 1 });
    await runInWorker(task);
    await expect(failing(2).result).rejects.toThrow('the process of the test ended with SIGSEGV');
  },
  240_000,
);
