// @module-tag slow
import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';
import { exactSpansOf } from '../../../checkers/history/fault-spans.ts';
import { historyOf } from '../../../histories/builder.ts';
import { EdnDecoder } from '../../../histories/edn/decoder.ts';
import { encodeEdn } from '../../../histories/edn/encode.ts';
import type { ScriptedFault } from '../../../src/core/spec/script.ts';
import { SECOND } from '../../../src/core/world/nanos.ts';
import { problemWithStopRules } from '../../../src/core/world/stop-rules.ts';
import { runServers } from '../node/servers/run-servers.ts';

const SERVER = fileURLToPath(new URL('./stopping-server.mjs', import.meta.url));

const RESTART = { at: 2 * SECOND, kind: 'maintenance/restart', node: 'n1' } as const;
const [BEFORE, AFTER] = [1.5 * SECOND, 2.5 * SECOND];
const SCRIPTS = {
  'no fault': [RESTART],
  'a kill': [RESTART, { at: AFTER, kind: 'process/kill', node: 'n1' }],
  'a pause': [{ at: BEFORE, kind: 'process/pause', node: 'n1' }, RESTART],
  'a dead peer': [{ at: BEFORE, kind: 'process/kill', node: 'n2' }, RESTART],
  'a stopping peer': [RESTART, { ...RESTART, at: AFTER, node: 'n2' }],
  'a full disk': [{ at: BEFORE, kind: 'disk/enospc', node: 'n1' }, RESTART],
  'a large jump': [{ at: BEFORE, kind: 'clock/step', node: 'n1', by: 3600 * SECOND }, RESTART],
} as const;

async function run(mode: string, faults: readonly ScriptedFault[], timeLimit = 3 * SECOND) {
  const input = { rate: 4, timeLimit, systemParameters: { mode }, script: { faults: [...faults] } };
  const judged = await runServers(SERVER, '', input);
  const results = judged.noticed.flatMap(({ f }) => /^maintenance\/(done|failed)/.exec(f)?.[1] ?? []);
  const blindSpots = judged.outcome.verdicts.flatMap(({ names = {} }) => Object.values(names));
  return { ...judged, results, blindSpots };
}

test.each(['a stopping peer', 'a full disk', 'a large jump'] as const)(
  'a hung shutdown is a violation with %s',
  async (script) => {
    const { found, results } = await run('hangs', SCRIPTS[script]);
    expect(found).toEqual(['hung-shutdown']);
    expect(results).not.toContain('done');
  },
);

test.each([
  ['slow', 'a pause', ['done']],
  ['wrapped slow', 'no fault', ['done']],
  ['clients', 'no fault', ['done']],
  ['reconnecting', 'no fault', ['done']],
  ['sigint', 'no fault', ['done']],
  ['cancels', 'no fault', ['done']],
  ['peer', 'a dead peer', ['done']],
  ['saves', 'a full disk', ['failed', 'done']],
  ['wall-clock', 'a large jump', ['failed', 'done']],
] as const)('the correct server "%s" passes with %s', async (mode, script, expected) => {
  const { outcome, results, blindSpots } = await run(mode, SCRIPTS[script]);
  expect([outcome.valid, results]).toEqual([true, expected]);
  expect(blindSpots).not.toContain('excused-shutdown');
});

test('a kill does not erase a hang that a new process would not repeat', async () => {
  const { found } = await run(
    'hangs-once',
    [RESTART, { at: 4 * SECOND, kind: 'process/kill', node: 'n1' }],
    5 * SECOND,
  );
  expect(found).toEqual(['hung-shutdown']);
});

test('a node must become ready after a repeated shutdown', async () => {
  expect((await run('breaks-restart', SCRIPTS['a kill'])).found).toEqual(['unresponsive']);
});

test('waiting for a persisted deadline after a large clock jump is a blind spot', async () => {
  const { outcome, blindSpots } = await run('saved-deadline', SCRIPTS['a large jump']);
  expect(outcome.valid).toBe(true);
  expect(blindSpots).toContain('excused-shutdown');
});

test('waiting for a peer that is gone is a blind spot', async () => {
  const { found, blindSpots } = await run('peer', [
    { at: BEFORE, kind: 'process/kill', node: 'n2', forever: true },
    RESTART,
  ]);
  expect(found).toEqual([]);
  expect(blindSpots).toContain('excused-shutdown');
});

test.each([
  ['stopSignal', 'SIGKILL'],
  ['stopsWithin', 30_000],
  ['stopsWithin', '30s'],
  ['repeatsStopSignal', 1],
])('%s must not be %s', (field, value) => {
  expect(problemWithStopRules({ [field]: value })).toContain(`${field} must be`);
});

test('events during healing keep their times, and their pairing in a file', async () => {
  const { noticed } = await run('slow-start', [{ at: BEFORE, kind: 'process/kill', node: 'n1' }]);
  const healing = noticed.slice(2, 7);
  expect(healing.map(({ f }) => f)).toEqual([
    'heal',
    'process/restart',
    'process/exit',
    'process/not-ready',
    'heal',
  ]);
  const [begin, restart, exit, , end] = healing.map(({ time }) => time);
  expect(restart! - begin!).toBeLessThan(SECOND);
  expect(exit).toBeLessThan(end!);
  const history = historyOf(noticed);
  expect([...history.pair.slice(2, 7)]).toEqual([6, -1, -1, -1, 2]);
  expect(exactSpansOf(history).map((span) => span.end)).toEqual([restart]);
  const decoder = new EdnDecoder('history.edn');
  for (const i of noticed.keys()) decoder.push(`${encodeEdn(history, i)}\n`);
  const { pair, type } = decoder.end().history;
  expect([pair, type]).toEqual([history.pair, history.type]);
});

test.each([
  ['hung-stop', ['hung-shutdown']],
  ['slow-stop', []],
])('the restart of compare judges the server "%s"', async (bug, anomalies) => {
  const system = fileURLToPath(new URL('../../workloads/compare/system.mjs', import.meta.url));
  const { found, outcome } = await runServers(system, '', {
    timeLimit: SECOND / 2,
    systemParameters: { bug },
  });
  expect([found, outcome.valid]).toEqual([anomalies, anomalies.length === 0]);
});
