import { existsSync } from 'node:fs';
import { pathToFileURL } from 'node:url';
import { type Browser, chromium, type Page } from 'playwright-core';
import { afterAll, beforeAll, type TestContext } from 'vitest';

/** Where Debian, Ubuntu and others put it. */
const PLACES = ['/usr/bin/chromium', '/usr/bin/chromium-browser', '/usr/bin/google-chrome'];

const executablePath = PLACES.find((path) => existsSync(path));

/** Why tests with a browser are skipped; undefined where there is one. */
export const NO_BROWSER =
  executablePath === undefined ? 'no Chromium here: apt-get install chromium' : undefined;

/** A report in a tab of its own, with all that went wrong there and whatever it asked the network for. */
export interface Opened {
  readonly page: Page;
  readonly problems: readonly string[];
}

export async function launch(): Promise<Browser> {
  // Root has no sandbox, the small shared memory of containers is not enough, and an emulated GPU is slower than none.
  return chromium.launch({
    executablePath: executablePath!,
    args: ['--no-sandbox', '--disable-dev-shm-usage', '--disable-gpu', '--disable-software-rasterizer'],
  });
}

/** A browser that lasts as long as the test file; a test that asks for it where there is none is skipped. */
export function sharedBrowser(): (context: Pick<TestContext, 'skip'>) => Browser {
  let browser: Browser | undefined;
  beforeAll(async () => {
    if (NO_BROWSER === undefined) browser = await launch();
  }, 120_000);
  afterAll(() => browser?.close());
  return ({ skip }) => browser ?? skip(NO_BROWSER);
}

/** What goes wrong in a page from now on. */
export function problemsOf(page: Page): string[] {
  const problems: string[] = [];
  page.on('pageerror', (error) => problems.push(String(error)));
  page.on('console', (message) => message.type() === 'error' && problems.push(message.text()));
  return problems;
}

/** Opens a page from disk, as a user does; `hash`: the part of a link that names a view. */
export async function open(browser: Browser, file: string, hash = ''): Promise<Opened> {
  const context = await browser.newContext({ viewport: { width: 1280, height: 800 }, colorScheme: 'light' });
  const page = await context.newPage();
  const problems = problemsOf(page);
  page.on('request', (request) => {
    if (!/^(file|blob|data):/.test(request.url())) problems.push(`asked for ${request.url()}`);
  });
  await page.goto(`${pathToFileURL(file).href}${hash}`);
  await page.locator('.lanes').first().waitFor();
  await settled(page);
  return { page, problems };
}

/** Waits until the address follows the view, and answers its part that names it: timers of one page keep their order. */
export function settled(page: Page): Promise<string> {
  // A text, since Node's types don't know what a page has.
  return page.evaluate<string>(`new Promise((resolve) => {
    const drawn = () => requestAnimationFrame(() => requestAnimationFrame(() => resolve(location.hash)));
    setTimeout(drawn, 300);
  })`);
}
