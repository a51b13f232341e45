// @module-tag slow
// @module-tag node-internals
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { SECOND } from '../../../../src/core/world/nanos.ts';
import { runOnHost } from '../host.ts';
import { project } from '../project.ts';
import { runFiles } from '../world.ts';

/** A thread that waits, is woken, and answers. `first`: what the main thread does between waking it and awaiting its answer. */
function withIdleThread(first: string) {
  return runFiles({
    'main.cjs': `
      const { once } = require('events');
      const { Worker } = require('worker_threads');
      const shared = new Int32Array(new SharedArrayBuffer(8));
      const thread = new Worker('./thread.cjs', { workerData: shared });
      once(thread, 'online').then(() => setTimeout(() => {
        Atomics.store(shared, 0, 1);
        Atomics.notify(shared, 0);
        ${first}
        thread.once('message', (text) => console.log(text));
      }, 50));
    `,
    'thread.cjs': `
      const { parentPort, workerData: shared } = require('worker_threads');
      Atomics.wait(shared, 0, 0);
      Atomics.store(shared, 1, 1);
      Atomics.notify(shared, 1);
      parentPort.postMessage('woken');
    `,
  });
}

test('a thread that waits goes on once it is woken', () => {
  expect(withIdleThread('')).toMatchObject({ stdout: 'woken\n', stderr: '', code: 0 });
});

test('a process is refused whose threads wait for each other by turns, and none goes on late', () => {
  const { code, stdout, stderr, endedAt } = withIdleThread('Atomics.wait(shared, 1, 0, 5_000);');
  expect({ code, stdout }).toEqual({ code: 1, stdout: '' });
  expect(stderr).toMatch(/^Atomics.wait that outlasts Atomics.wait of another thread .*when they are traced/);
  expect(endedAt).toBeLessThan(1e9);
});

test('a process that is blocked runs no callback, though its thread pool goes on', () => {
  const folder = project({
    'main.cjs': `
      const { execFileSync } = require('child_process');
      const { mkdir } = require('fs/promises');
      let isBlocked = false;
      setInterval(() => isBlocked && console.log('a callback within execFileSync'), 1).unref();
      for (let i = 0; i < 30; i++) mkdir('/tmp/' + i + '/a/b/c/d/e/f', { recursive: true });
      isBlocked = true;
      execFileSync(process.execPath, ['-e', 'let n = 0; (function next() { if (++n < 3_000) setImmediate(next); })()']);
      isBlocked = false;
    `,
  });
  expect(runOnHost(join(folder, 'main.cjs'))).toEqual({ code: 0, stdout: '', stderr: '' });
});

test('a program may block in its first lines, though another one is writing files', () => {
  const folder = project({
    'main.cjs': `
      const { spawn } = require('child_process');
      const { writeFileSync } = require('fs');
      const writing = setInterval(() => { for (let i = 0; i < 40; i++) writeFileSync('/tmp/' + i, 'text'); }, 1);
      let left = 3;
      (function next() {
        if (left-- === 0) clearInterval(writing);
        else spawn(process.execPath, ['blocks.cjs'], { stdio: 'inherit' }).on('exit', next);
      })();
    `,
    'blocks.cjs': "require('child_process').execFileSync(process.execPath, ['-e', '0']);",
  });
  expect(runOnHost(join(folder, 'main.cjs'), { seed: 3 })).toEqual({ code: 0, stdout: '', stderr: '' });
});

test.each([
  'LOOP',
  'setTimeout(() => { LOOP }, 10)',
  "setTimeout(() => { for (;;) try { require('fs').writeFileSync('/tmp/a', 'text') } catch {} }, 10)",
  "new (require('worker_threads').Worker)('LOOP', { eval: true }); setInterval(() => {}, 10)",
])(
  'code of a process that was killed never goes on, though it catches everything and waits again: %s',
  (program) => {
    const loop = 'for (;;) try { Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 9) } catch {}';
    const folder = project({ 'main.cjs': program.replace('LOOP', loop) });
    const ran = runOnHost(join(folder, 'main.cjs'), { killAfter: 0.1 * SECOND });
    expect(ran).toEqual({ code: null, stdout: '', stderr: '' });
  },
);
