import type { Browser, Page } from 'playwright-core';
import { expect } from 'vitest';
import { type Opened, open, settled } from './chromium.ts';

/** A place among the lanes in which nothing is written. */
const LANES = { x: 900, y: 430 };

/** What a person does with a report, and what must come of it; `file`: one that shows a violation, or none. */
export async function useReport(browser: Browser, file: string): Promise<void> {
  const { page, problems } = await open(browser, file);
  await zoomAndPan(page);
  await play(page);
  await filter(page);
  await turnTheLights(page);
  await readHelp(page);
  await openLink(browser, file, page);
  await readReport({ page, problems });
}

/** The interactions whose result depends on the kind of run: stepping through its events, and reading its counterexamples. */
export async function readReport({ page, problems }: Opened): Promise<void> {
  await page.keyboard.press('p');
  await settled(page);
  await step(page);
  if ((await page.locator('.operations').count()) > 0) await readProof(page);
  if ((await page.locator('.others button').count()) > 0) await nextViolation(page);
  expect(problems).toEqual([]);
  await page.context().close();
}

const picture = (page: Page) => page.locator('.lanes').first().screenshot();
const moment = (page: Page) => page.locator('.moment').textContent();

/** The words name the operations that are listed; each tells all about itself, and the lanes say the same aloud. */
async function readProof(page: Page): Promise<void> {
  await page.keyboard.press('p');
  await settled(page);
  const operations = page.locator('.operations button');
  const numbers = await operations.locator('.badge').allTextContents();
  expect(numbers).toEqual(numbers.map((_, i) => String(i + 1)));
  const named = new Set(await page.locator('.message .badge').allTextContents());
  for (const number of named) expect(numbers).toContain(number);
  expect(named.size).toBeGreaterThan(0);
  const spoken = await page.locator('.lanes').first().getAttribute('aria-label');
  expect(spoken).toMatch(/^From .* client operations begin\. 1: /);
  const call = (await operations.last().locator('code').textContent())!;
  await operations.last().click();
  expect(call).toContain((await page.locator('aside h1').textContent())!.split(' ')[0]);
  await page.keyboard.press('Escape');
  expect(await operations.count()).toBe(numbers.length);
  await page.keyboard.press('ArrowDown');
  expect(await page.locator('aside .kicker .badge').textContent()).toBe('1');
  await page.keyboard.press('Escape');
}

async function zoomAndPan(page: Page): Promise<void> {
  await page.keyboard.press('p');
  const first = await settled(page);
  await page.mouse.move(LANES.x, LANES.y);
  await page.mouse.wheel(0, -600);
  const near = await settled(page);
  expect(spanOf(near)).toBeLessThan(spanOf(first));
  await page.mouse.down();
  await page.mouse.move(LANES.x + 100, LANES.y, { steps: 5 });
  await page.mouse.up();
  const beside = await settled(page);
  expect(beside).not.toBe(near);
  expect(Math.abs(spanOf(beside) - spanOf(near))).toBeLessThanOrEqual(1);
  // The overview's frame follows the pointer.
  await page.locator('.overview').click({ position: { x: 300, y: 60 } });
  expect(await settled(page)).not.toBe(beside);
  await page.keyboard.press('p');
  expect(await settled(page)).toBe(first);
}

/** The time that is shown, ns. */
function spanOf(hash: string): number {
  const [from, to] = new URLSearchParams(hash.slice(1)).get('t')!.split('~').map(Number);
  return to! - from!;
}

async function step(page: Page): Promise<void> {
  const event = page.locator('.stepper output');
  await page.keyboard.press('ArrowLeft');
  const before = await event.textContent();
  await page.keyboard.press('ArrowLeft');
  expect(await event.textContent()).not.toBe(before);
  await page.keyboard.press('ArrowRight');
  expect(await event.textContent()).toBe(before);
}

async function play(page: Page): Promise<void> {
  // The button keeps the focus, but must not take the space bar.
  await page.getByRole('button', { name: 'Zoom in' }).click();
  await page.keyboard.press(' ');
  await page.locator('.play[aria-label=Pause]').waitFor();
  const begun = await moment(page);
  await page.locator('.moment', { hasNotText: begun! }).waitFor();
  await page.keyboard.press(' ');
  await page.locator('.play[aria-label=Play]').waitFor();
  const paused = await moment(page);
  await settled(page);
  expect(await moment(page)).toBe(paused);
}

async function filter(page: Page): Promise<void> {
  await page.keyboard.press('0');
  await settled(page);
  await page.mouse.move(5, 5);
  const all = await picture(page);
  const outcome = page.locator('select[name=outcome]');
  await outcome.selectOption('fail');
  await settled(page);
  expect(all.equals(await picture(page))).toBe(false);
  await page.locator('.controls .quiet').click();
  await page.mouse.move(5, 5);
  await settled(page);
  expect(all.equals(await picture(page))).toBe(true);
}

async function turnTheLights(page: Page): Promise<void> {
  const ground = () => page.evaluate<string>('getComputedStyle(document.body).backgroundColor');
  const light = await ground();
  await page.keyboard.press('t');
  expect(await ground()).not.toBe(light);
  await page.keyboard.press('t');
  expect(await ground()).toBe(light);
}

async function readHelp(page: Page): Promise<void> {
  await page.keyboard.press('?');
  await page.getByRole('dialog').waitFor();
  await page.keyboard.press('Escape');
  await page.getByRole('dialog').waitFor({ state: 'detached' });
}

/** Somebody else sees the very same. */
async function openLink(browser: Browser, file: string, page: Page): Promise<void> {
  await page.keyboard.press('p');
  await page.mouse.move(LANES.x, LANES.y);
  await page.mouse.wheel(0, -900);
  await page.mouse.move(5, 5);
  const hash = await settled(page);
  const other = await open(browser, file, hash);
  expect(await settled(other.page)).toBe(hash);
  expect((await picture(page)).equals(await picture(other.page))).toBe(true);
  expect(other.problems).toEqual([]);
  await other.page.context().close();
}

async function nextViolation(page: Page): Promise<void> {
  const pressed = page.locator('.others [aria-pressed=true]');
  await page.keyboard.press('p');
  const first = await pressed.textContent();
  await page.keyboard.press('n');
  await settled(page);
  expect(await pressed.textContent()).not.toBe(first);
}
