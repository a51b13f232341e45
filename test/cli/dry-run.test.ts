// @module-tag slow
import { writeFileSync } from 'node:fs';
import { execa } from 'execa';
import { expect, test } from 'vitest';
import { temporaryFolder } from '../histories/temporary.ts';
import { ROOT } from '../source-files.ts';

const temporary = temporaryFolder();

/** Its client uses no network, and reports each operation. */
const SYSTEM = `export const system = {
  name: 'idle',
  about: 'a server that does nothing',
  assumes: { network: 'fair-loss', nodes: 'crash-recovery', timing: 'asynchronous' },
  guarantees: { safety: ['linearizable'], liveness: [] },
  serves: { register: ['read', 'write'] },
  worlds: ['linux', 'running'],
  deploy: () => ({
    nodes: { default: 1, min: 1, max: 1 },
    startsWithin: 5e9,
    processes: () => [{ name: 'idle', command: ['sleep', '100'] }],
    ready: async () => true,
    newClient: () => ({
      async open() {},
      async invoke() {
        console.error('invoked');
        return { type: 'fail' };
      },
      async close() {},
    }),
  }),
};`;

function dryRun(...command: string[]) {
  const spec = {
    system: './idle.mjs',
    world: 'running',
    hosts: ['ssh://127.0.0.1'],
    nemeses: ['kill'],
    seed: 1,
  };
  writeFileSync(temporary('idle.mjs'), SYSTEM);
  writeFileSync(temporary('spec.yaml'), JSON.stringify(spec));
  const options = { cwd: temporary('.'), env: { MOMUS_DRY_RUN: 'yes' }, reject: false, all: true };
  return execa(process.execPath, [`${ROOT}/bin/momus.mjs`, ...command, 'spec.yaml'], options);
}

test('MOMUS_DRY_RUN makes momus test print its commands instead of running a workload', async () => {
  const { all, exitCode } = await dryRun('test', '--spec');
  expect(all).toMatch(/^# .*: process\/kill/m);
  expect(all).not.toContain('invoked');
  expect(exitCode).toBe(0);
});

test('other commands reject a test of running servers while MOMUS_DRY_RUN is set', async () => {
  const { all, exitCode } = await dryRun('replay');
  expect(all).toContain('MOMUS_DRY_RUN is set, but this test would send requests to its servers');
  expect(exitCode).toBe(64);
});
