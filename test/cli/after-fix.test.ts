// @module-tag slow
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, expect, test } from 'vitest';
import { SEMANTICS } from '../../src/core/world/semantics.ts';
import { temporaryFolder } from '../histories/temporary.ts';
import { writeProject } from './function-test-project.ts';
import { keepThreads } from './keep-threads.ts';
import { momus } from './momus.ts';
import { writeSystem } from './own-system.ts';

keepThreads();

const temporary = temporaryFolder();

/** The bug doesn't show with seed 5, but with the three that follow. */
const HIDDEN_BUG = `system: raft\nbugs: [stale-leader-read]\ntimeLimit: 8s\nsettle: 2s\nseed: 5\nsemantics: ${SEMANTICS}\nanomalies: [stale-read]\n`;

/** A counter that stands in a file, which is replaced as a whole. */
const MENDED = `
import { readFileSync, renameSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
createServer((_, response) => {
  const count = 1 + Number(readFileSync('count', { encoding: 'utf8', flag: 'a+' }));
  writeFileSync('new', String(count));
  renameSync('new', 'count');
  response.end(String(count));
}).listen(80, () => console.log('listening'));
`;

let folder: string;
let store: string;
const id = 'counter.test-no_count_is_lost-1';

/** A run in which a counter forgets its count, and the same test once it doesn't. */
beforeAll(async () => {
  folder = temporary('counter');
  store = join(folder, '.momus');
  await momus('test', writeProject(folder), '--test', 'no count is lost', '--store', store);
  await momus('save', id, join(store, 'saved'), '--runs', '4', '--store', store);
  writeFileSync(join(folder, 'server.mjs'), MENDED);
}, 400_000);

test('a mended program is tried under other seeds, and held against how often the old one failed', async () => {
  const { code, out } = await momus('replay', id, '--runs', '4', '--store', store);
  expect(out).toMatch(
    /! not the same run: server.mjs has changed: it was sha256:\w{16}, and is now sha256:\w{16}\n +the histories diverge at event \d/,
  );
  expect(out).toContain('✓ no violation in 5 runs; the old program failed in 2 of 2');
  expect(out).toContain('its own seed, 2 with the recorded faults under other seeds, 2 with other faults');
  expect(code).toBe(0);
});

test('so are saved tests, which know how often they failed', async () => {
  const saved = join(store, 'saved');
  const text = readFileSync(join(saved, `${id}.yaml`), 'utf8');
  expect(text).toMatch(
    /^recorded:\n {2}failed: [1-4]\n {2}runs: 4\n(.*\n)+ {2}faults:\n {4}- \{ at: .* kind: process\/kill/m,
  );
  const regressed = await momus('regress', saved, '--runs', '2', '--store', store);
  expect(regressed.out).toMatch(/✓ .* no violation in 3 runs; \d+% confidence\n/);
  expect(regressed.code).toBe(0);
  const known = await momus('regress', saved, '--known', '--runs', '2', '--store', store);
  expect(known.out).toMatch(/✗ .* no longer fails: no violation in 3 runs/);
  expect(known.code).toBe(1);
});

test('a bug that only its own seed no longer shows is still found', async () => {
  const dir = temporary('hidden');
  mkdirSync(dir);
  const file = join(dir, 'hidden.yaml');
  writeFileSync(file, HIDDEN_BUG);
  const replayed = await momus('replay', file, '--runs', '3', '--store', store);
  expect(replayed.out).toMatch(/^✓ valid/m);
  expect(replayed.out).toMatch(/✗ failed in 3 of 4 runs; how often the old program failed is unknown/);
  expect(replayed.out).toMatch(/^ {2}6 +stale-read +\S.* replay raft-stale-leader-read-6 /m);
  expect(replayed.code).toBe(1);
  const regressed = await momus('regress', dir, '--runs', '3', '--store', store);
  expect(regressed.out).toMatch(/✗ .* stale-read in a new run of its recipe/);
  expect(regressed.code).toBe(1);
  expect(await momus('regress', dir, '--known', '--runs', '3', '--store', store)).toMatchObject({ code: 0 });
});

test('a program that does something else each time is not taken for a mended one', async () => {
  const dir = temporary('unsteady');
  mkdirSync(dir);
  // What one run has written, the next one reads.
  const file = writeSystem(join(dir, 'own.mjs'), {
    head: 'const kept = {};',
    answer: "query.f === 'write' ? (kept[query.key] = query.value) : (kept[query.key] ?? null)",
  });
  writeFileSync(
    join(dir, 'own.yaml'),
    `system: ${file}\nnemeses: []\ntimeLimit: 1s\nsettle: 0\nseed: 1\nanomalies: [stale-read]\n`,
  );
  const { code, out } = await momus('replay', join(dir, 'own.yaml'), '--store', store);
  expect(out).toContain('not deterministic');
  expect(code).toBe(2);
});
