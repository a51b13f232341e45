// @module-tag slow
// @module-tag serial
import { cpSync, mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';
import { pageOfEvents } from '../../../../bench/reports.ts';
import { momusWithPages } from '../../../cli/momus.ts';
import { temporaryFolder } from '../../../histories/temporary.ts';
import { open, settled, sharedBrowser } from './chromium.ts';
import { readReport, useLargeReport, useReport } from './interactions.ts';

const ROOT = join(dirname(fileURLToPath(import.meta.url)), '../../../..');
const SLOW = { timeout: 300_000 };

const temporary = temporaryFolder();
const browserFor = sharedBrowser();

/** The page that a failing run gets by itself, which is named where the run is told. */
async function pageOfFailure(...argv: readonly string[]): Promise<string> {
  const { code, out, err } = await momusWithPages('test', ...argv, '--store', temporary('store'));
  expect({ code, err }).toMatchObject({ code: 1 });
  const [, file] = / {2}report {2}(\S+\.html)$/.exec(out) ?? [];
  expect(file, err).toBeDefined();
  return file!;
}

/** A page that was asked for. */
async function pageOfHistory(name: string, lines: readonly object[]): Promise<string> {
  const file = temporary(name);
  writeFileSync(file, lines.map((line) => `${JSON.stringify(line)}\n`).join(''));
  const { out } = await momusWithPages('check', file, '--report');
  const page = file.replace('.jsonl', '.html');
  expect(out).toContain(page);
  return page;
}

function project(name: string, files: Readonly<Record<string, string>>): string {
  const folder = temporary(name);
  mkdirSync(folder);
  writeFileSync(join(folder, 'package.json'), '{ "type": "module" }');
  for (const [file, text] of Object.entries(files)) writeFileSync(join(folder, file), text);
  return folder;
}

const STALE_READ = 'raft --bug stale-leader-read --seed 6 --time-limit 8s --settle 2s'.split(' ');
let staleRead: Promise<string> | undefined;
const pageOfStaleRead = () => (staleRead ??= pageOfFailure(...STALE_READ));

test('a register violation of a simulated run', SLOW, async (context) => {
  const browser = browserFor(context);
  const file = await pageOfStaleRead();
  await useReport(browser, file);
  const { page } = await open(browser, file);
  expect(await page.locator('aside h1').textContent()).toMatch(/^Stale read of x\d$/);
  // What each node held then, the odd one marked.
  expect(await page.locator('.held tbody tr').count()).toBe(5);
  expect(await page.locator('.held .odd').count()).toBeGreaterThan(0);
});

test('a cycle of transactions', SLOW, async (context) => {
  const browser = browserFor(context);
  const bug = 'spanner --bug no-commit-wait --time-limit 2s --recovery 0s --settle 1s --seed 1'.split(' ');
  await readReport(await open(browser, await pageOfFailure(...bug)));
});

const CRASHING = `
class Notes {
  served = 0;
  constructor(context) {
    this.context = context;
  }
  onMessage() {}
  onRequest(request, { value }) {
    if (++this.served === 19) console.log('<b>served 19</b>');
    if (this.served === 20) throw new Error('</script><script>alert(1)</script>');
    this.context.reply(request, value);
  }
}

export const system = {
  name: 'notes',
  about: 'notes that are nowhere kept',
  assumes: { network: 'fair-loss', nodes: 'crash-recovery', timing: 'asynchronous' },
  guarantees: { safety: [], liveness: [] },
  serves: { register: ['write'] },
  deploy: () => ({
    program: (context) => new Notes(context),
    client: (context) => ({
      async open(node) {
        this.node = node;
      },
      async invoke(operation) {
        return { type: 'ok', value: await context.request(this.node, operation) };
      },
      async close() {},
    }),
  }),
};
`;

test("a crash of somebody's own program, whose error is markup", SLOW, async (context) => {
  const browser = browserFor(context);
  const file = join(project('crashing', { 'notes.mjs': CRASHING }), 'notes.mjs');
  const report = await pageOfFailure(
    file,
    '--nemesis',
    'none',
    '--time-limit',
    '5s',
    '--fail-fast',
    '--seed',
    '1',
  );
  const { page, problems } = await open(browser, report);
  expect(await page.locator('aside h1').textContent()).toBe('Crashed');
  expect(await page.locator('.message').textContent()).toContain('</script><script>alert(1)</script>');
  expect(await page.locator('.frames').textContent()).toMatch(/onRequest.*notes\.mjs:\d+/);
  expect(await page.locator('.log-row[data-kind=crash]').first().textContent()).toContain('</script>');
  expect(await page.locator('.log-list').textContent()).toContain('<b>served 19</b>');
  await readReport({ page, problems });
});

const SHOP = `
import { test } from 'momus/test';
test('stock', async ({ record, always, sleep }) => {
  for (let left = 2; left >= -1; left--) {
    const order = '<i>order</i> ' + left;
    await record('buy', order, () => left);
    always('nothing is sold twice', left >= 0, { order });
    await sleep('1 s');
  }
});
`;

test(
  'a broken promise, with what happened since it held and the places of its values',
  SLOW,
  async (context) => {
    const browser = browserFor(context);
    const folder = project('shop', { 'shop.test.mjs': SHOP });
    mkdirSync(join(folder, 'node_modules'));
    symlinkSync(ROOT, join(folder, 'node_modules/momus'));
    const report = await pageOfFailure(join(folder, 'shop.test.mjs'), '--seed', '1');
    const { page, problems } = await open(browser, report);
    expect(await page.locator('.operations mark').allTextContents()).toEqual(['<i>order</i> -1']);
    await page.setViewportSize({ width: 420, height: 800 });
    await page.locator('.values button').first().click();
    expect(await page.locator('aside h1').textContent()).toContain('buy');
    expect(problems).toEqual([]);
  },
);

const ANTIETCD = `
import { linearizable } from 'momus/checkers';
import { test } from 'momus/test';

const ask = async (method, request) => {
  const headers = { 'content-type': 'application/json', connection: 'close' };
  const body = JSON.stringify({ key: btoa('x'), ...request });
  const answer = await fetch('http://etcd:2379/v3/kv/' + method, { method: 'POST', headers, body });
  return answer.json();
};
const write = async (value) => void (await ask('put', { value: btoa(value) }));
const read = async () => {
  const { kvs = [] } = await ask('range', {});
  return kvs.length === 0 ? null : Number(atob(kvs[0].value));
};

test('what antietcd acknowledges survives a power failure', async ({ host, record, check, sleep }) => {
  const etcd = host('etcd');
  const flags = ['--ip', 'etcd', '--port', '2379', '--data', 'etcd.gz'];
  await etcd.start('node_modules/antietcd/antietcd-app.js', ...flags);
  await host('shop').run(async () => {
    for (let value = 1; value <= 3; value++) await record('write', value, write, { key: 'x' });
  });
  etcd.losePower();
  await etcd.restart();
  await sleep('2 s');
  await host('shop').run(() => record('read', null, read, { key: 'x' }));
  await check(linearizable({ model: 'register' }));
});
`;

test(
  'a bug of an npm package that a function test finds: antietcd renames its file and never syncs the folder',
  SLOW,
  async (context) => {
    const browser = browserFor(context);
    const folder = project('packages', { 'etcd.test.mjs': ANTIETCD });
    for (const name of ['antietcd', 'tinyraft', 'ws'])
      cpSync(join(ROOT, 'node_modules', name), join(folder, 'node_modules', name), { recursive: true });
    const file = await pageOfFailure(join(folder, 'etcd.test.mjs'), '--seed', '1');
    const { page, problems } = await open(browser, file);
    expect(await page.locator('.faults').textContent()).toContain('power loss');
    // Machines have one lane each, with what happens there.
    expect(await page.locator('.operations .where').first().textContent()).toMatch(/^shop, /);
    await readReport({ page, problems });
  },
);

test('a recorded history', SLOW, async (context) => {
  const browser = browserFor(context);
  // Two transactions that did not see each other's writes.
  const events = [
    {
      time: 1e6,
      process: 0,
      type: 'invoke',
      f: 'txn',
      value: [
        ['r', 'x', null],
        ['append', 'y', 1],
      ],
    },
    {
      time: 2e6,
      process: 1,
      type: 'invoke',
      f: 'txn',
      value: [
        ['r', 'y', null],
        ['append', 'x', 1],
      ],
    },
    {
      time: 3e6,
      process: 0,
      type: 'ok',
      f: 'txn',
      value: [
        ['r', 'x', []],
        ['append', 'y', 1],
      ],
    },
    {
      time: 4e6,
      process: 1,
      type: 'ok',
      f: 'txn',
      value: [
        ['r', 'y', []],
        ['append', 'x', 1],
      ],
    },
    {
      time: 5e6,
      process: 0,
      type: 'invoke',
      f: 'txn',
      value: [
        ['r', 'x', null],
        ['r', 'y', null],
      ],
    },
    {
      time: 6e6,
      process: 0,
      type: 'ok',
      f: 'txn',
      value: [
        ['r', 'x', [1]],
        ['r', 'y', [1]],
      ],
    },
  ];
  await readReport(await open(browser, await pageOfHistory('skew.jsonl', events)));
});

test('of more clients than fit the others are scrolled to, and the nodes stay', SLOW, async (context) => {
  const browser = browserFor(context);
  const events = Array.from({ length: 300 }, (_, process) => {
    const call = { process, f: 'write', key: 'x', value: process, node: `n${process % 3}` };
    return [
      { ...call, time: process * 1e6, type: 'invoke' },
      { ...call, time: (300 + process) * 1e6, type: 'ok' },
    ];
  })
    .flat()
    .sort((a, b) => a.time - b.time);
  const { page } = await open(browser, await pageOfHistory('crowd.jsonl', events));
  const bar = page.getByRole('slider', { name: 'Lanes' });
  expect(await bar.inputValue()).toBe('0');
  const first = await page.locator('.lanes').screenshot();
  const { x, y } = (await page.locator('.lanes').boundingBox())!;
  await page.mouse.move(x + 40, y + 200);
  await page.mouse.wheel(0, 100);
  await settled(page);
  expect(Number(await bar.inputValue())).toBeGreaterThan(0);
  expect(first.equals(await page.locator('.lanes').screenshot())).toBe(false);
});

test('two runs beside each other, with the first difference', SLOW, async (context) => {
  const browser = browserFor(context);
  const file = temporary('small.html');
  await pageOfStaleRead();
  const small = ['--to', temporary('small.yaml'), '--report', file, '--threads', '1'];
  const { out } = await momusWithPages(
    'shrink',
    'raft-stale-leader-read-6',
    ...small,
    '--store',
    temporary('store'),
  );
  expect(out).toContain(file);
  const { page, problems } = await open(browser, file);
  const [failing, passing] = await page.locator('header .run').all();
  expect(await failing!.textContent()).toContain('✗ invalid');
  expect(await passing!.textContent()).toContain('✓ valid');
  expect(await page.locator('.lanes').count()).toBe(2);
  await passing!.click();
  expect(await page.locator('aside h1').textContent()).toContain('No violation found');
  expect(problems).toEqual([]);
});

test('a million events', SLOW, async (context) => {
  const browser = browserFor(context);
  const file = temporary('million.html');
  const page = pageOfEvents(1e6);
  // A mail takes 10 MB.
  expect(page.length).toBeLessThan(10e6);
  writeFileSync(file, page);
  await useLargeReport(await open(browser, file));
});
