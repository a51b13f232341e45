import { readFileSync, writeFileSync } from 'node:fs';
import { chromium } from 'playwright-core';
import { serialVerdict } from '../checkers/serial/serial.ts';
import { historyOf } from '../histories/builder.ts';
import { resolveSpec } from '../src/core/spec/resolve.ts';
import type { TestSpec } from '../src/core/spec/test-spec.ts';
import { html } from '../src/report/html/html.ts';
import { trialPage } from '../src/report/html/trial/trial-page.ts';
import { newRun } from '../src/run/page/new-run.ts';
import { shownTrial } from '../src/run/page/shown-trial.ts';
import { registry } from '../src/run/registry.ts';

/**
 * `npm run docs -- picture`: takes the README's pictures of reports. It needs Chromium and the fonts Inter and JetBrains Mono
 * (`apt-get install chromium fonts-inter fonts-jetbrains-mono`).
 */

async function raftPage(): Promise<string> {
  const { spec } = resolveSpec({ system: 'raft', bugs: ['stale-leader-read'], seed: 1 }, registry);
  const { title, packed } = await newRun({ spec, title: 'raft with stale-leader-read' }, 'momus');
  return html(title, [packed]);
}

/** The page of a recorded trial, which needs no database. */
function findingPage(): string {
  const lines = readFileSync('test/report/trials/recorded/check-then-insert.jsonl', 'utf8')
    .trim()
    .split('\n');
  const parts = lines.map((line) => JSON.parse(line));
  const details = parts.pop();
  const history = historyOf(
    parts.map((event, index) => ({ index, time: 0, process: 'nemesis', type: 'info', ...event })),
  );
  const spec = {
    system: 'api.test.mjs',
    workload: 'unique-email',
    seed: 1,
    world: 'sim',
    trial: parts[0].value,
  } as TestSpec;
  return trialPage(
    shownTrial({ spec, verdicts: [serialVerdict(history, [], details)], fingerprint: '' }, history, 'momus')!,
  );
}

const browser = await chromium.launch({ executablePath: '/usr/bin/chromium', args: ['--no-sandbox'] });
for (const [name, content, viewport] of [
  ['report', await raftPage(), { width: 1280, height: 800 }],
  ['finding', findingPage(), { width: 1160, height: 866 }],
] as const) {
  const page = await browser.newPage({ viewport, deviceScaleFactor: 1.5 });
  await page.setContent(content);
  await page.locator('.lanes').waitFor();
  // Wait for the frames after the first.
  await page.waitForTimeout(500);
  const camera = await page.context().newCDPSession(page);
  const { data } = await camera.send('Page.captureScreenshot', { format: 'webp', quality: 80 });
  const file = `docs/pictures/${name}.webp`;
  writeFileSync(file, Buffer.from(data, 'base64'));
  console.log(file);
}
await browser.close();
