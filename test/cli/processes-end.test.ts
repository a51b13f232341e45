// @module-tag slow
import { type ChildProcess, fork, spawn } from 'node:child_process';
import { once } from 'node:events';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { expect, test } from 'vitest';
import { project } from '../worlds/node/project.ts';

const DIST = join(import.meta.dirname, '../../dist/src');
const TEST_FILE = `
import { test } from 'momus/test';
test('takes long', async ({ sleep }) => {
  for (;;) await sleep(1);
});`;

/** The processes that have this variable in their environment, as all have that one of them started. */
function marked(mark: string): string[] {
  return readdirSync('/proc').filter((name) => {
    try {
      return /^\d+$/.test(name) && readFileSync(`/proc/${name}/environ`, 'latin1').includes(mark);
    } catch {
      return false;
    }
  });
}

const hasProcesses = async (mark: string, isEnough: (count: number) => boolean) => {
  while (!isEnough(marked(mark).length)) await sleep(20);
};

test.runIf(process.platform === 'linux').each(['SIGINT', 'SIGTERM', 'SIGKILL'] as const)(
  'nothing that momus test has started outlives it (%s)',
  async (signal) => {
    const mark = `MOMUS_MARK=${signal}-${process.pid}`;
    const [name, value] = mark.split('=') as [string, string];
    const cwd = project({ 'a.test.mjs': TEST_FILE });
    const momus: ChildProcess = spawn(process.execPath, [join(DIST, 'cli/main.js'), 'test', 'a.test.mjs'], {
      ...{ cwd, stdio: 'ignore', env: { ...process.env, [name]: value } },
    });
    await hasProcesses(mark, (count) => count > 1);
    momus.kill(signal);
    await hasProcesses(mark, (count) => count === 0);
    expect(momus.exitCode ?? momus.signalCode).not.toBeNull();
  },
);

test('a process for tests in real time that has nothing to undo ends by itself with whoever started it', async () => {
  const child = fork(join(DIST, 'worlds/hosts/real-time/serve.js'), [], {
    stdio: ['ignore', 'ignore', 'ignore', 'ipc', 'pipe'],
  });
  child.disconnect();
  expect(await once(child, 'exit')).toEqual([0, null]);
});
