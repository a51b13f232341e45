// @module-tag slow
// @module-tag serial
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { momusWithPages } from '../../../cli/momus.ts';
import { temporaryFolder } from '../../../histories/temporary.ts';
import { ETCD, TRACING } from '../../../suite/requirements.ts';
import { open, settled, sharedBrowser } from './chromium.ts';

const temporary = temporaryFolder();
const browserFor = sharedBrowser();

/** A call that draws on a canvas, with its arguments. */
type Call = readonly [method: string, ...args: (string | number)[]];

const RECORD_CALLS = `window.calls = [];
for (const method of ['fillText', 'fillRect', 'moveTo', 'lineTo']) {
  const original = CanvasRenderingContext2D.prototype[method];
  CanvasRenderingContext2D.prototype[method] = function (...args) {
    calls.push([method, ...args]);
    original.apply(this, args);
  };
}`;

test.runIf(TRACING.isMet() && ETCD.isMet())(
  'the report of a traced server opens with traffic between nodes, the leader, syncs and log lines',
  { timeout: 300_000 },
  async (context) => {
    const browser = browserFor(context);
    const store = temporary('store');
    const flags =
      '--world virtual --nodes 3 --param reads=serializable --workload register:keys=1 --fail-fast --seed 1';
    // The isolated node soon returns a stale value.
    const nemesis = ['--nemesis', 'partition:kinds=one,interval=100ms,duration=2s', '--settle', '0s'];
    const { code, out } = await momusWithPages(
      'test',
      'etcd',
      ...flags.split(' '),
      ...nemesis,
      '--store',
      store,
    );
    expect(code, out).toBe(1);
    const { page, problems } = await open(browser, join(store, 'runs/etcd-1/report.html'));
    await page.addInitScript(RECORD_CALLS);
    await page.reload();
    await page.locator('.lanes').first().waitFor();
    await settled(page);
    const calls = await page.evaluate<Call[]>('calls');

    const lanes = calls.filter(([method, text]) => method === 'fillText' && /^n\d$/.test(String(text)));
    /** The node whose label is within `distance` pixels of a height. */
    const nodeAt = (y: unknown, distance: number) =>
      lanes.find((lane) => Math.abs(Number(lane[3]) - Number(y)) <= distance)?.[1];
    const arrows = calls.filter(([method, , y], i) => {
      const [from, to] = [nodeAt(calls[i - 1]?.[2], 2), nodeAt(y, 2)];
      return method === 'lineTo' && from !== undefined && to !== undefined && from !== to;
    });
    const leaders = calls.filter(([, text, , y]) => text === 'leads' && nodeAt(y, 2));
    const syncs = calls.filter(([, , y, width, height]) => width === 4 && height === 4 && nodeAt(y, 15));
    for (const [name, drawn] of Object.entries({ arrows, leaders, syncs }))
      expect(drawn, name).not.toEqual([]);
    expect(new Set(await page.locator('aside .syncs b').allTextContents())).toEqual(
      new Set(['n1', 'n2', 'n3']),
    );
    await page.getByRole('searchbox').fill('became leader');
    await page.locator('.log-row[data-kind=output] mark').first().waitFor();
    expect(problems).toEqual([]);
  },
);
