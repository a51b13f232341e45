// @module-tag slow
// @module-tag serial
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { momusWithPages } from '../../../cli/momus.ts';
import { temporaryFolder } from '../../../histories/temporary.ts';
import { open, sharedBrowser } from './chromium.ts';
import { readReport, useReport } from './interactions.ts';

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
