// @module-tag slow
import { execFileSync } from 'node:child_process';
import { existsSync, lstatSync, mkdirSync, renameSync, rmSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { type Served, serveStore } from '../../src/cli/serve/serve-store.ts';
import { Store } from '../../src/store/store.ts';
import { temporaryFolder } from '../histories/temporary.ts';
import { keepThreads } from './keep-threads.ts';
import { momus } from './momus.ts';

keepThreads();

const temporary = temporaryFolder();
const ID = 'abd-1';

let store: string;
let served: Served;

beforeAll(async () => {
  store = temporary('store');
  await momus('test', 'abd', '--time-limit', '1s', '--seed', '1', '--store', store);
  mkdirSync(join(store, 'campaigns/nightly'), { recursive: true });
  served = await serveStore(new Store(store), 'momus');
}, 60_000);
afterAll(() => served.close());

/** What may stand where a file of the store should be, and what is said of it. */
const ODD = [
  [
    'a pipe',
    (path: string) => void execFileSync('mkfifo', [path]),
    /is a pipe, but the store expects a regular file/,
  ],
  ['a folder', (path: string) => mkdirSync(path), /is a directory, but the store expects a regular file/],
  [
    'a device',
    (path: string) => symlinkSync('/dev/zero', path),
    /is a device, but the store|a link that leads out/,
  ],
  ['a loop', (path: string) => symlinkSync(path, path), /is a symbolic link loop|a link that leads out/],
] as const;

/** Does something while something odd stands in the place of a file. */
async function withOdd(file: string, put: (path: string) => void, body: () => Promise<void>): Promise<void> {
  const path = join(store, file);
  const aside = temporary('aside');
  const isThere = existsSync(path);
  if (isThere) renameSync(path, aside);
  put(path);
  try {
    await body();
  } finally {
    rmSync(path, { recursive: true, force: true });
    if (isThere) renameSync(aside, path);
  }
}

test.each(ODD)(
  '%s in the place of a file of a run is named, and hides no other run',
  async (_, put, said) => {
    for (const name of ['spec.yaml', 'history.jsonl', 'verdict.json', 'run.json', 'report.html'])
      await withOdd(`runs/${ID}/${name}`, put, async () => {
        const { code, out, err } = await momus('show', ID, '--store', store);
        expect({ code, out }, name).toEqual({ code: 64, out: '' });
        expect(err).toMatch(said);
        expect(err).toContain(name);
        const listed = await momus('list', 'runs', '--store', store);
        expect(listed.code).toBe(0);
        expect(listed.out).toContain(ID);
        for (const path of ['', `runs/${ID}`, `runs/${ID}/report`])
          await (await fetch(served.url + path)).text();
      });
  },
);

test.each(ODD)('%s in the place of an index or a campaign stops nobody', async (_, put, said) => {
  await withOdd('index.jsonl', put, async () => {
    const { err } = await momus('test', 'abd', '--time-limit', '1s', '--runs', '2', '--store', store);
    expect(err).toMatch(said);
  });
  for (const name of ['campaign.json', 'runs.jsonl'])
    await withOdd(`campaigns/nightly/${name}`, put, async () => {
      const page = await (await fetch(served.url)).text();
      expect(page).toContain('nightly');
      expect(page).toContain(ID);
    });
});

test('what is no folder among the runs is no run', async () => {
  await withOdd(
    'strange',
    (path) => void execFileSync('mkfifo', [path]),
    async () => {
      symlinkSync(join(store, 'runs/loop'), join(store, 'runs/loop'));
      execFileSync('mkfifo', [join(store, 'runs/pipe')]);
      const { code, out } = await momus('list', 'runs', '--store', store, '--json');
      expect(code).toBe(0);
      expect(JSON.parse(out).map(({ run }: { run: string }) => run)).toContain(ID);
      expect(out).not.toMatch(/loop|pipe/);
      const folder = await momus('list', 'runs', '--store', join(store, 'strange'));
      expect(folder.out).toContain('no run is stored');
    },
  );
});

test.each([
  ['show'],
  ['replay'],
  ['diff', 'abd-1'],
  ['shrink'],
  ['check'],
  ['regress'],
  ['campaign'],
  ['test', '--spec'],
])('a path that leads nowhere is a mistake of one line: momus %s %s', async (...argv) => {
  const loop = temporary('loop');
  if (!lstatSync(loop, { throwIfNoEntry: false })) symlinkSync(loop, loop);
  for (const path of [loop, 'x'.repeat(300), `./${'x'.repeat(300)}.mjs`, join(store, 'index.jsonl/x')]) {
    const where = argv[0] === 'check' ? [] : ['--store', store];
    const { code, err } = await momus(...argv, path, ...where);
    expect(code, err).toBe(64);
    expect(err).not.toContain('unknown option');
    expect(err).toMatch(/^momus: .+$/);
  }
});
