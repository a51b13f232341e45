// @module-tag slow
import { existsSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, test } from 'vitest';
import { lockFile } from '../../src/store/file-lock.ts';
import { temporaryFolder } from '../histories/temporary.ts';
import { ROOT } from '../source-files.ts';

const temporary = temporaryFolder();
const CONTENDER = ['--import', 'tsx', join(ROOT, 'test/store/contender.ts')];
const IN_A_CONTAINER = ['--pid', '--fork', '--mount-proc'];
const { exitCode: cannotUnshare } = await execa('unshare', [...IN_A_CONTAINER, 'true'], { reject: false });

test('one at a time has a file; what the file says does not matter', () => {
  const path = temporary('one');
  writeFileSync(path, '1');
  const lock = lockFile(path, 'me');
  expect(lock?.isHeld()).toBe(true);
  expect(lockFile(path, 'you')).toBeUndefined();
  lock!.release();
  expect(existsSync(path)).toBe(false);
  const next = lockFile(path, 'you');
  expect(next?.isHeld()).toBe(true);
  next!.release();
});

test('whoever has a file that was deleted or replaced finds out', () => {
  const path = temporary('deleted');
  const lock = lockFile(path, 'me');
  rmSync(path);
  expect(lock?.isHeld()).toBe(false);
  const other = lockFile(path, 'you');
  expect([lock?.isHeld(), other?.isHeld()]).toEqual([false, true]);
  lock!.release();
  expect(other?.isHeld()).toBe(true);
  other!.release();
});

test('of processes that take over from each other and from killed ones never do two have the file', async () => {
  const path = temporary('many');
  const contend = (name: string, ...more: string[]) =>
    execa(process.execPath, [...CONTENDER, path, name, ...more], { cwd: ROOT, reject: false });
  const killed = [1, 2].map((n) => contend(`killed-${n}`, 'killed'));
  const others = await Promise.all([1, 2, 3].map((n) => contend(`other-${n}`)));
  expect((await Promise.all(killed)).map(({ signal }) => signal)).toEqual(['SIGKILL', 'SIGKILL']);
  expect(others.map(({ stdout }) => stdout)).toEqual(['0', '0', '0']);
}, 60_000);

test.skipIf(cannotUnshare !== 0)(
  'a process in another container, where pids mean nothing, is seen as well',
  async () => {
    const path = temporary('container');
    const take = `import('${ROOT}/dist/src/store/file-lock.js').then((m) => console.log(m.lockFile('${path}', '1') !== undefined))`;
    const inside = () => execa('unshare', [...IN_A_CONTAINER, process.execPath, '-e', take], { cwd: ROOT });
    const lock = lockFile(path, 'outside');
    expect((await inside()).stdout).toBe('false');
    lock!.release();
    // It ends without letting go, and the next one there has the same pid.
    expect((await inside()).stdout).toBe('true');
    expect((await inside()).stdout).toBe('true');
  },
  60_000,
);
