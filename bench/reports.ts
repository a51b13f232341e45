import { existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { type Browser, chromium } from 'playwright-core';
import { linearizable } from '../checkers/linearizable/linearizable.ts';
import { html } from '../src/report/html/html.ts';
import { PageMaker } from '../src/report/html/page.ts';
import { table } from '../src/report/layout.ts';
import { registerHistory } from './histories/register-histories.ts';
import { cpuSeconds } from './measuring.ts';

/** The page of a history of so many events, by 50 clients on 10 registers, one of which lies. */
function pageOfEvents(events: number): string {
  const shape = {
    operations: events / 2,
    keys: 10,
    clients: 50,
    pending: 20,
    reads: 50,
    writes: 40,
    seed: 1,
  };
  const history = registerHistory({ ...shape, wrong: true });
  const verdict = linearizable({ model: 'register' }).check(history, {
    budget: { steps: 5e7, bytes: 1 << 30 },
  });
  const title = `${events.toLocaleString('en')} events`;
  const shown = { title, facts: [], commands: [], valid: verdict.valid, verdicts: [verdict], history };
  return html(title, [new PageMaker([]).pack({ ...shown, atHome: false })]);
}

/** Frames in which the view goes from the whole run to a thousandth of it and back. */
const FRAMES = 160;

/** Times measured in the browser, ms. */
interface Seen {
  /** Of the page's own thread until it shows something, s. */
  readonly cpu: number;
  readonly firstSight: number;
  readonly frames: readonly number[];
  readonly drawing: readonly number[];
}

/** Runs in the page, whose types are not those of Node. */
const ZOOM = `(async () => {
  const drawn = () => performance.getEntriesByName('draw lanes');
  const [first] = drawn();
  const canvas = document.querySelector('.lanes');
  const frame = () => new Promise(requestAnimationFrame);
  for (let i = 0; i < 5; i++) await frame();
  const before = drawn().length;
  const frames = [];
  for (let i = 0, last = await frame(); i < ${FRAMES}; i++) {
    // 1.0018 ** 48 is 1.09, and that 80 times a thousand.
    const deltaY = i < ${FRAMES / 2} ? -48 : 48;
    canvas.dispatchEvent(new WheelEvent('wheel', { deltaY, clientX: 900, clientY: 400, cancelable: true }));
    const now = await frame();
    frames.push(now - last);
    last = now;
  }
  const drawing = drawn().slice(before).map(({ duration }) => duration);
  return { firstSight: first.startTime + first.duration, frames, drawing };
})()`;

async function look(browser: Browser, file: string): Promise<Seen> {
  const page = await browser.newPage({ viewport: { width: 1280, height: 800 } });
  const developer = await page.context().newCDPSession(page);
  // Other processes may be at work on the machine.
  await developer.send('Performance.enable', { timeDomain: 'threadTicks' });
  await page.goto(pathToFileURL(file).href);
  await page.locator('.lanes').waitFor();
  const { metrics } = await developer.send('Performance.getMetrics');
  const cpu = metrics.find(({ name }) => name === 'TaskDuration')!.value;
  await page.keyboard.press('0');
  const seen = await page.evaluate<Omit<Seen, 'cpu'>>(ZOOM);
  await page.close();
  return { ...seen, cpu };
}

function spread(times: readonly number[], digits = 0): string {
  const sorted = [...times].sort((a, b) => a - b);
  const at = (part: number) => sorted[Math.floor((sorted.length - 1) * part)]!.toFixed(digits);
  return `${at(0.5)} / ${at(0.95)}`;
}

/** `npm run bench -- reports`: how large reports are, how soon they show something, and how smoothly they zoom. */
async function benchReports(): Promise<void> {
  const executablePath = ['/usr/bin/chromium', '/usr/bin/chromium-browser'].find((path) => existsSync(path));
  if (executablePath === undefined) throw new Error('no Chromium here: apt-get install chromium');
  const folder = mkdtempSync(join(tmpdir(), 'momus-bench-'));
  const browser = await chromium.launch({
    executablePath,
    args: ['--no-sandbox', '--disable-dev-shm-usage'],
  });
  const rows = [
    ['events', 'to write', 'file', 'first sight', 'of it CPU', 'frame: median / p95', 'of it drawing'],
  ];
  try {
    for (const events of [1e4, 1e5, 1e6]) {
      const file = join(folder, 'report.html');
      let text = '';
      const seconds = await cpuSeconds(() => {
        text = pageOfEvents(events);
      });
      writeFileSync(file, text);
      const { firstSight, cpu, frames, drawing } = await look(browser, file);
      rows.push([
        events.toLocaleString('en'),
        `${seconds.toFixed(1)} s`,
        `${Math.round(text.length / 1e3).toLocaleString('en')} kB`,
        `${(firstSight / 1e3).toFixed(2)} s`,
        `${cpu.toFixed(2)} s`,
        `${spread(frames)} ms`,
        `${spread(drawing, 1)} ms`,
      ]);
    }
    console.log(`Chromium ${browser.version()}\n\n${table(rows)}`);
  } finally {
    await browser.close();
    rmSync(folder, { recursive: true });
  }
}

if (process.argv[1] === fileURLToPath(import.meta.url)) await benchReports();
