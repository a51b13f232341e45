// @module-tag slow
// @module-tag serial
// @module-tag needs-tun
import { describe, expect, test } from 'vitest';
import { whyNoLinuxWorld } from '../../../src/worlds/local/support.ts';
import { momusWithPages } from '../../cli/momus.ts';
import { temporaryFolder } from '../../histories/temporary.ts';
import { launch, NO_BROWSER, open } from '../../report/browser/chromium/chromium.ts';
import { readReport } from '../../report/browser/chromium/interactions.ts';
import { REAL } from './real-run.ts';

const unsupported = whyNoLinuxWorld();
const temporary = temporaryFolder();

describe.skipIf(unsupported !== undefined)(`a report of real processes (${unsupported ?? 'as root'})`, () => {
  test('shows what the run left: operations, faults, packets, logs and who led', REAL, async ({ skip }) => {
    if (NO_BROWSER !== undefined) return skip(NO_BROWSER);
    const store = ['--store', temporary('store')];
    const size = [
      '--nodes',
      '3',
      '--rate',
      '20',
      '--time-limit',
      '5s',
      '--settle',
      '1s',
      '--seed',
      '1',
      '--capture',
    ];
    await momusWithPages('test', 'raft', '--world', 'linux', '--nemesis', 'partition', ...size, ...store);
    const file = temporary('report.html');
    const { err } = await momusWithPages('replay', 'raft-1', '--report', file, ...store);
    expect(err).toBe('');
    const browser = await launch();
    try {
      const { page, problems } = await open(browser, file);
      expect(await page.locator('aside').textContent()).toMatch(/\d operations, \d+ faults?/);
      expect(await page.locator('.legend').textContent()).toContain('message');
      expect(await page.locator('.held th[scope=col]').allTextContents()).toEqual(
        expect.arrayContaining(['CPU used', 'memory']),
      );
      await readReport({ page, problems });
    } finally {
      await browser.close();
    }
  });
});
