// @module-tag slow
import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, test } from 'vitest';
import { temporaryFolder } from '../histories/temporary.ts';
import { ROOT } from '../source-files.ts';
import { compiled } from './compiled.ts';
import { keepThreads } from './keep-threads.ts';
import { momus } from './momus.ts';

keepThreads();

const temporary = temporaryFolder();

const STALE_READ = ['--bug', 'stale-leader-read', '--seed', '6', '--time-limit', '8s', '--settle', '2s'];

/** Waits until the process has something on disk. */
async function until(holds: () => boolean): Promise<void> {
  while (!holds()) await new Promise((resolve) => setTimeout(resolve, 20));
}

test('Ctrl-C ends a run, keeps what was written, and the replay agrees with it', async () => {
  const store = temporary('interrupted');
  const history = join(store, 'runs', 'abd-5', 'history.jsonl');
  const running = compiled('test', 'abd', '--seed', '5', '--time-limit', '100h', '--store', store);
  await until(() => existsSync(history) && readFileSync(history).length > 10_000);
  running.kill('SIGINT');
  const { exitCode, stdout, stderr } = await running;
  expect(exitCode).toBe(130);
  expect(stderr).toContain('stopping; stored runs are kept');
  expect(stdout).toContain('stopped before the end, so there is no verdict');
  expect(readFileSync(history, 'utf8').endsWith('}\n')).toBe(true);
});

test('Ctrl-C leaves no copy of a history from standard input', async () => {
  const folder = temporary('copies');
  mkdirSync(folder);
  const main = join(ROOT, 'dist/src/cli/main.js');
  const env = { NO_COLOR: '1', TMPDIR: folder };
  const running = execa(process.execPath, [main, 'check', '-'], { stdin: 'pipe', env, reject: false });
  running.stdin.write('{"process":0,"type":"invoke","f":"read"}\n');
  const copies = () => readdirSync(folder, { recursive: true }).map(String);
  await until(() => copies().some((name) => name.endsWith('history')));
  running.kill('SIGINT');
  expect(await running).toMatchObject({ signal: 'SIGINT' });
  await until(() => readdirSync(folder).length === 0);
});

test('a failed run has its exit code though nobody reads on', async () => {
  const running = compiled('test', 'raft', ...STALE_READ, '--store', temporary('half-read'));
  running.stdout.destroy();
  expect((await running).exitCode).toBe(1);
});

test('Ctrl-C gives no tick to tests of which no run had ended', async () => {
  const file = temporary('endless.test.mjs');
  const endless = 'async ({ sleep }) => { for (;;) await sleep(1); }';
  const each = (name: string) => `test.each(2)('${name}', { timeLimit: '1000h' }, ${endless});`;
  writeFileSync(file, `import { test } from 'momus/test';\n${each('one')}\n${each('other')}\n`);
  const before = process.listenerCount('SIGINT');
  const running = momus('test', file, '--store', temporary('endless'));
  await until(() => process.listenerCount('SIGINT') > before);
  process.emit('SIGINT');
  const { code, out } = await running;
  expect(code).toBe(130);
  expect(out).toContain('- one    stopped before the first of 2 seeds had ended');
  expect(out).toContain('- other  stopped before the first of 2 seeds had ended');
  expect(out).not.toContain('✓');
});

test('SIGKILL loses no event but the one being written', async () => {
  const store = temporary('killed');
  const history = join(store, 'runs', 'abd-5', 'history.jsonl');
  const running = compiled('test', 'abd', '--seed', '5', '--time-limit', '100h', '--store', store);
  await until(() => existsSync(history) && readFileSync(history).length > 10_000);
  running.kill('SIGKILL');
  await running;
  const { code, out } = await momus('check', history);
  expect(out).toContain('✓ linearizable');
  expect(out).toContain('the run did not finish');
  expect(code).toBe(2);
});
