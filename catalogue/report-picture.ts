import { writeFileSync } from 'node:fs';
import { chromium } from 'playwright-core';
import { resolveSpec } from '../src/core/spec/resolve.ts';
import { html } from '../src/report/html/html.ts';
import { newRun } from '../src/run/page/new-run.ts';
import { registry } from '../src/run/registry.ts';

/**
 * `npm run docs -- picture`: takes the picture of a report that stands in the README. It wants Chromium, and looks as it should where Inter and
 * JetBrains Mono are installed (`apt-get install chromium fonts-inter fonts-jetbrains-mono`).
 */

const PICTURE = 'docs/pictures/report.webp';

const { spec } = resolveSpec({ system: 'raft', bugs: ['stale-leader-read'], seed: 1 }, registry);
const { title, packed } = await newRun({ spec, title: 'raft with stale-leader-read' }, 'momus');
const browser = await chromium.launch({ executablePath: '/usr/bin/chromium', args: ['--no-sandbox'] });
const page = await browser.newPage({ viewport: { width: 1280, height: 800 }, deviceScaleFactor: 1.5 });
await page.setContent(html(title, [packed]));
await page.locator('.lanes').waitFor();
// Until all that follows the first frame is drawn too.
await page.waitForTimeout(500);
const camera = await page.context().newCDPSession(page);
const { data } = await camera.send('Page.captureScreenshot', { format: 'webp', quality: 80 });
writeFileSync(PICTURE, Buffer.from(data, 'base64'));
await browser.close();
console.log(PICTURE);
