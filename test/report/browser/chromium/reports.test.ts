// @module-tag slow
// @module-tag serial
import { mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';
import { momusWithPages } from '../../../cli/momus.ts';
import { temporaryFolder } from '../../../histories/temporary.ts';
import { open, sharedBrowser } from './chromium.ts';
import { readReport, useReport } from './interactions.ts';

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
