// @module-tag slow
// @module-tag traced

import { fileURLToPath } from 'node:url';
import { describe, expect, test } from 'vitest';
import { whyNoVirtualTime } from '../../../src/worlds/traced/support.ts';
import { runServers } from '../../worlds/node/servers/run-servers.ts';

const SYSTEM = fileURLToPath(new URL('./bytes.mjs', import.meta.url));
const IDS = `printf '{"type":"ok","value":922337203685477%s}\\n' $n`;
const canTrace = (await whyNoVirtualTime()) === undefined;

async function run(workload: string, systemParameters: Record<string, string>) {
  const world = systemParameters.driver ? 'virtual' : 'sim';
  const { outcome } = await runServers(SYSTEM, '', {
    world,
    workload,
    systemParameters,
    concurrency: 1,
    rate: 30,
    timeLimit: 1e9,
    settle: 0,
  });
  const problems = outcome.verdicts.flatMap(({ reason = [], anomalies }) => anomalies[0]?.message ?? reason);
  return [outcome.valid, ...problems];
}

describe.runIf(canTrace).each([
  ['simulated', 'echo', ''],
  ['traced', 'unique-ids', IDS],
])('%s servers', (_, workload, driver) => {
  test('agree on a character that spans writes', async () => {
    expect(await run(workload, { driver, writes: 'e69db10a/e6 9d b10a' })).toEqual([true]);
  });

  test('disagree on two Latin-1 letters', async () => {
    expect(await run(workload, { driver, writes: '4dfc0a/4df60a' })).toEqual([
      false,
      expect.stringContaining('n1 reported M\\xfc'),
    ]);
  });
});

describe.runIf(canTrace)('a driver', () => {
  test('that repeats a 64-bit ID is reported with all its digits', async () => {
    expect(await run('unique-ids', { driver: IDS.replace('$n', '1001') })).toEqual([
      false,
      expect.stringContaining('9223372036854771001'),
    ]);
  });

  test('that never states what it has read does not make the server lose data', async () => {
    expect(await run('register', { driver: `echo '{"type":"ok"}'` })).toEqual([
      'unknown',
      expect.stringContaining('omitted the field "value"'),
    ]);
  });

  test('that writes an endless line ends the test', async () => {
    await expect(run('echo', { driver: 'cat /dev/zero' })).rejects.toThrow('limit of 16 million characters');
  });
});

test.runIf(canTrace)('an overlong line in MOMUS_OUTPUT ends the run', async () => {
  const { outcome } = await runServers(SYSTEM, '', {
    world: 'virtual',
    workload: 'unique-ids',
    systemParameters: { driver: IDS, writes: 'long/0a' },
    concurrency: 1,
    timeLimit: 100e9,
  });
  expect(outcome.valid).toBe('unknown');
  expect(outcome.verdicts.map(({ reason }) => reason).join()).toContain('limit of 16 million characters');
  expect(outcome.counts.nanos).toBeLessThan(10e9);
});
