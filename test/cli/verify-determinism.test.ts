// @module-tag slow
import { existsSync } from 'node:fs';
import { expect, test } from 'vitest';
import { temporaryFolder } from '../histories/temporary.ts';
import { projectWith } from '../worlds/hosts/project-with.ts';
import { inShell } from './in-shell.ts';
import { momus } from './momus.ts';
import { writeSystem } from './own-system.ts';

const temporary = temporaryFolder();
const FLAGS = ['--seed', '2', '--time-limit', '1s', '--verify-determinism'];

function verify(name: string, system: { readonly head?: string; readonly answer: string }) {
  return momus('test', writeSystem(temporary(name), system), ...FLAGS);
}

test('--verify-determinism compares runs event by event, one of them in another process', async () => {
  const store = temporary('store');
  const { code, out } = await momus('test', 'raft', ...FLAGS, '--store', store);
  expect(out).toMatch(
    /^✓ deterministic: three runs of seed 2 agree in all [\d,]+ events · fingerprint \w{16}\n {2}one run was in another process/,
  );
  expect(code).toBe(0);
  expect(existsSync(store)).toBe(false);
});

test('a program that keeps something from one run to the next is found out, with the first event that differs', async () => {
  const { code, out } = await verify('state.mjs', { head: 'let requests = 0;', answer: '++requests' });
  expect(out).toMatch(/^✗ not deterministic: two runs of seed 2 differ, first at event \d+\n/);
  expect(out).toMatch(/first run .*"content":1\}\n.*second run/);
  expect(out).toContain('both runs were in this process');
  expect(code).toBe(1);
});

// Each of these is the same in all runs of a process.
for (const [name, answer] of [
  ['process id', 'process.pid'],
  ['day on which it was started', 'day'],
] as const) {
  test(`a program that depends on the ${name} is found out`, async () => {
    const head = 'const day = new Date().getUTCDate();';
    const { code, out } = await verify(`${name.replaceAll(' ', '-')}.mjs`, { head, answer });
    expect(out).toMatch(/^✗ not deterministic: two runs of seed 2 differ, first at event \d+\n/);
    expect(out).toContain('the second run was in another process');
    expect(code).toBe(1);
  });
}

function verifyFunction(body: string): ReturnType<typeof inShell> {
  const source = `import { test } from 'momus/test'; test('a', async ({ host }) => { ${body} });`;
  const folder = projectWith([], { 'a.test.mjs': source });
  return inShell(folder, { MOMUS_PREEMPT_AFTER: '2' }, 'test', 'a.test.mjs', '--verify-determinism');
}

test('a difference in a function test is not attributed to the state of a module', async () => {
  const { code, text } = await verifyFunction(
    `console.log((await import('node:crypto')).generateKeySync('aes', { length: 128 }).export());`,
  );
  expect(text).toContain('a source of nondeterminism that Momus does not control');
  expect(code).toBe(1);
});
