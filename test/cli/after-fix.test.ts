// @module-tag slow
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, expect, test } from 'vitest';
import { temporaryFolder } from '../histories/temporary.ts';
import { writeProject } from './function-test-project.ts';
import { keepThreads } from './keep-threads.ts';
import { momus } from './momus.ts';
import { writeSystem } from './own-system.ts';

keepThreads();

const temporary = temporaryFolder();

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
