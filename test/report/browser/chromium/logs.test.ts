// @module-tag slow
// @module-tag serial
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Page } from 'playwright-core';
import { expect, test } from 'vitest';
import { momusWithPages } from '../../../cli/momus.ts';
import { temporaryFolder } from '../../../histories/temporary.ts';
import { open, sharedBrowser } from './chromium.ts';

const SLOW = { timeout: 120_000 };

const temporary = temporaryFolder();
const browserFor = sharedBrowser();

/** A set that acknowledges its 40th element and drops it, long before the final read. */
const SERVER = `
import { createServer } from 'node:http';
const elements = [];
let count = 0;
createServer(({ url }, response) => {
  if (url !== '/') {
    const value = Number(url.slice(1));
    if (++count === 40) console.log('\\x1b[31m<b>buffer full</b>\\x1b[0m, dropped', value);
    else elements.push(value);
    for (const piece of ['handled request ', count, '\\n']) process.stdout.write(String(piece));
  }
  response.end(JSON.stringify(elements));
}).listen(8080);
`;

const SYSTEM = `
import { fileURLToPath } from 'node:url';
const call = async ({ address }, path = '') => (await fetch('http://' + address + ':8080/' + path)).json();
export const system = {
  name: 'lossy',
  about: 'a set on the first node',
  assumes: { network: 'fair-loss', nodes: 'crash-stop', timing: 'asynchronous' },
  guarantees: { safety: [], liveness: [] },
  serves: { set: ['add', 'read'] },
  deploy: () => ({
    nodes: { default: 2, min: 2, max: 2 },
    processes: () => [{ name: 'set', command: ['node', fileURLToPath(new URL('server.mjs', import.meta.url))] }],
    ready: async (node) => Boolean(await call(node)),
    newClient: ({ nodes }) => ({
      async open() {},
      async invoke({ f, value }) {
        const elements = await call(nodes[0], f === 'add' ? value : '');
        return { type: 'ok', value: f === 'add' ? value : elements };
      },
      async close() {},
    }),
  }),
};
`;

let report: Promise<string> | undefined;
const reportOfLoss = () => (report ??= writeReport());

async function writeReport(): Promise<string> {
  const folder = temporary('lossy');
  mkdirSync(folder);
  writeFileSync(join(folder, 'server.mjs'), SERVER);
  writeFileSync(join(folder, 'lossy.mjs'), SYSTEM);
  const flags = '--world sim --nemesis none --rate 100 --time-limit 2s --settle 0s --seed 1'.split(' ');
  const store = temporary('store');
  const { code, out, err } = await momusWithPages(
    'test',
    join(folder, 'lossy.mjs'),
    ...flags,
    '--store',
    store,
  );
  expect(code, out + err).toBe(1);
  return join(store, 'runs/lossy-1/report.html');
}

/** The texts of the rows that are not scrolled out of the log panel. */
function visibleRows(page: Page): Promise<string[]> {
  return page.evaluate<string[]>(`[...document.querySelectorAll('.log-row')].filter((row) => {
    const [box, list] = [row, row.closest('.log-list')].map((element) => element.getBoundingClientRect());
    return box.top >= list.top && box.bottom <= list.bottom;
  }).map((row) => row.lastChild.textContent)`);
}

test(
  'shows what the server logged when it lost a write, without a click, at any width',
  SLOW,
  async (context) => {
    const { page, problems } = await open(browserFor(context), await reportOfLoss());
    for (const width of [1920, 1366, 1100, 420]) {
      await page.setViewportSize({ width, height: 768 });
      await expect
        .poll(() => visibleRows(page))
        .toEqual(
          expect.arrayContaining([
            expect.stringMatching(/^<b>buffer full<\/b>, dropped \d+$/),
            'handled request 40',
          ]),
        );
      const outside = await page.evaluate<string[]>(`[
      ...document.querySelectorAll('header > *, .controls > *, .legend > *, .log-controls > *, .stepper > *'),
    ].filter((element) => element.getBoundingClientRect().right > innerWidth).map(({ textContent }) => textContent)`);
      expect([outside, await page.evaluate('document.documentElement.scrollWidth')]).toEqual([[], width]);
    }
    expect(problems).toEqual([]);
  },
);

test('searches the log, and filters it by node', SLOW, async (context) => {
  const { page, problems } = await open(browserFor(context), await reportOfLoss());
  const output = page.locator('.log-row[data-kind=output]');
  await page.keyboard.press('/');
  await page.keyboard.type('REQUEST 77');
  await expect.poll(() => output.locator('mark').allTextContents()).toEqual(['request 77']);
  expect(await page.locator('.log-count').textContent()).toMatch(/^1 of \d+ lines$/);
  await page.keyboard.press('Enter');
  await page.getByRole('searchbox').fill('');
  await expect
    .poll(() => visibleRows(page))
    .toEqual(expect.arrayContaining(['handled request 76', 'handled request 77']));
  await page.getByLabel('log of').selectOption('n2');
  await expect.poll(() => output.count()).toBe(0);
  // The names of the nodes are at the bottom of the canvas.
  const { x, y, height } = (await page.locator('.lanes').boundingBox())!;
  for (let up = 10; up < height && (await page.locator('.tip b').allTextContents())[0] !== 'n1'; up += 20)
    await page.mouse.move(x + 60, y + height - up);
  await page.mouse.down();
  await page.mouse.up();
  await expect.poll(() => page.getByLabel('log of').inputValue()).toBe('n1');
  expect(await visibleRows(page)).toContain('handled request 77');
  expect(problems).toEqual([]);
});
