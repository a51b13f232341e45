// @module-tag slow

import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';
import { momus } from '../../cli/momus.ts';
import { temporaryFolder } from '../../histories/temporary.ts';
import { runServers } from '../../worlds/node/servers/run-servers.ts';

const temporary = temporaryFolder();
const REPLICAS = fileURLToPath(new URL('./replicas.mjs', import.meta.url));

test.each([
  ['none', []],
  ['diverges', ['disagreement']],
  ['forgets', ['decrease']],
])('restarted replicas with the flaw %s show %j, although no client notices', async (flaw, kinds) => {
  const { found, outcome } = await runServers(REPLICAS, 'kill:interval=1s', { systemParameters: { flaw } });
  expect(found).toEqual(kinds);
  expect(outcome.verdicts.find(({ checker }) => checker === 'assertions')!.compared!.count).toBeGreaterThan(
    9,
  );
});

test('a disagreement ends a fail-fast run', async () => {
  const settings = { systemParameters: { flaw: 'diverges' }, failFast: true };
  const { found, outcome } = await runServers(REPLICAS, 'kill:interval=1s', settings);
  expect(found).toEqual(['disagreement']);
  expect(outcome.endedBy?.checker).toBe('assertions');
});

test('a failure among several runs keeps its logs, and shows the timeline and log of a stuck node', async () => {
  const store = temporary('store');
  const flags =
    '--param flaw=stuck --nodes 1 --nemesis kill:interval=1s --seed 1 --runs 2 --bail --threads 1';
  const tested = await momus('test', REPLICAS, ...flags.split(' '), '--store', store);
  expect(tested.out).toContain('param flaw=stuck');
  expect(readFileSync(`${store}/runs/replicas-1/logs/n1/replica.log`, 'utf8')).toContain('applied 1 hash');
  const { out } = await momus('show', 'replicas-1', '--store', store);
  expect(out).toMatch(
    /n1 leads.*last success.*killed: n1.*since its last start\s+Failed to read.*similar lines, the last: waiting/s,
  );
});
