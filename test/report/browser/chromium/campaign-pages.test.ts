// @module-tag slow
// @module-tag serial
import { cpSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { Page } from 'playwright-core';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { type Served, serveStore } from '../../../../src/cli/serve/serve-store.ts';
import { Store } from '../../../../src/store/store.ts';
import { keepThreads } from '../../../cli/keep-threads.ts';
import { type Answer, momus, momusWithPages } from '../../../cli/momus.ts';
import { temporaryFolder } from '../../../histories/temporary.ts';
import { keepProjects } from '../../../worlds/node/project.ts';
import { keyValueSystem } from '../../../worlds/node/servers/key-value.ts';
import { problemsOf, sharedBrowser } from './chromium.ts';

const temporary = temporaryFolder();
const browserFor = sharedBrowser();
keepProjects();
keepThreads();

/** The server logs each write, and keeps it only in memory. */
const ON_WRITE = "fs.ftruncateSync(file); console.log('buffered ' + value + ' <b>without</b> a sync')";

let artifact: string;
let served: Served;
let lastNight: Answer;
let idle: Answer;

beforeAll(async () => {
  const system = keyValueSystem({ onWrite: ON_WRITE });
  const store = temporary('store');
  const campaign = (name: string, settings: string, run = momusWithPages) => {
    const file = join(dirname(system), `${name}.yaml`);
    writeFileSync(
      file,
      `systems: [${JSON.stringify(system)}]\ntimeLimit: 2s\nrate: 20\nrecovery: 0\n${settings}`,
    );
    return run('campaign', file, '--store', store, '--threads', '1', '--junit', temporary(`${name}.xml`));
  };
  // The time limit permits the first run, and no reduction.
  const faults = 'nemeses: ["kill:interval=600ms,duration=100ms"]\nstop: { time: 1ms }\n';
  await campaign('monday', `${faults}seeds: [1]\n`, momus);
  idle = await campaign('idle', 'nemeses: ["kill:interval=600s"]\nseeds: [1]\n');
  lastNight = await campaign('tuesday', `${faults}seeds: [2]\n`);
  // CI offers a copy of the store for download.
  artifact = temporary('artifact');
  cpSync(store, artifact, { recursive: true });
  served = await serveStore(new Store(store), 'momus');
}, 180_000);

afterAll(() => served.close());

const scrollsSideways = (page: Page) => page.evaluate('document.documentElement.scrollWidth > innerWidth');
const verdictIn = ({ out }: Answer) => out.match(/^[✓✗?] [^.\n]+/gm)!.at(-1);

test.for([
  ['from disk', 1366],
  ['through serve', 420],
] as const)(
  '%s, at %i px, the pages lead from the verdict to the log of the lost write',
  async ([how, width], context) => {
    const page = await browserFor(context).newPage({ viewport: { width, height: 800 } });
    const problems = problemsOf(page);
    if (how === 'from disk') await page.goto(pathToFileURL(join(artifact, 'latest-campaign.html')).href);
    else {
      await page.goto(served.url);
      expect(await page.getByRole('row', { name: 'tuesday' }).innerText()).toMatch(/✗[\s\S]*1 finding/);
      expect(await scrollsSideways(page)).toBe(false);
      await page.getByRole('link', { name: 'tuesday' }).click();
    }
    expect([lastNight.code, await page.locator('h1').innerText()]).toEqual([1, verdictIn(lastNight)]);
    expect(await page.locator('.summary').innerText()).toMatch(/exit code 1[\s\S]*Replay and fix it/);
    expect(await scrollsSideways(page)).toBe(false);

    const [, id] = /^ {2}(\w{8}) {2}/m.exec(lastNight.out)!;
    await page.locator('.finding', { hasText: id! }).getByRole('link').click();
    const finding = await page.locator('main').innerText();
    expect(finding).toMatch(new RegExp(`New finding ${id}[\\s\\S]*after\\s+kill[\\s\\S]*process/kill`));
    expect(finding).toMatch(new RegExp(`momus replay [\\s\\S]*momus save [\\s\\S]*momus accept ${id}`));
    expect(finding).toMatch(/Campaigns with this finding[\s\S]*tuesday[\s\S]*monday/);
    expect(await scrollsSideways(page)).toBe(false);

    await page.getByRole('link', { name: 'See the diagram and the logs' }).click();
    await page
      .getByText(/buffered \d+ <b>without<\/b> a sync/)
      .first()
      .waitFor();
    expect(problems).toEqual([]);
  },
);

test('a campaign that verified nothing has no tick in any format', async (context) => {
  const page = await browserFor(context).newPage();
  const verdict = '? no verdict, because 1 test has blind spots';
  expect([idle.code, verdictIn(idle)]).toEqual([2, verdict]);
  expect(readFileSync(temporary('idle.xml'), 'utf8')).toContain(`<error message="${verdict.slice(2)}"`);
  for (const url of [
    `${served.url}campaigns/idle`,
    pathToFileURL(join(artifact, 'campaigns/idle/report.html')).href,
  ]) {
    await page.goto(url);
    expect(await page.locator('h1').innerText()).toBe(verdict);
    expect(await page.locator('.spots').first().innerText()).toContain('[idle-nemesis:kill]');
    expect(await page.locator('.tests').innerText()).not.toContain('✓');
  }
});

test('the page of a run names its finding and the faults before it', async (context) => {
  const page = await browserFor(context).newPage();
  await page.goto(`${served.url}runs/system-2`);
  expect(await page.locator('.summary').innerText()).toMatch(/finding\s+\w{8} .*, new\s+after\s+kill/);
});
