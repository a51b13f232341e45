// @module-tag slow
// @module-tag randomized

import { join } from 'node:path';
import { expect, test } from 'vitest';
import { evidenceOf } from '../../../src/core/spec/blind-spots.ts';
import { seeds } from '../../effort.ts';
import { runServers } from '../../worlds/node/servers/run-servers.ts';

async function run(
  workload: string,
  seed: number,
  systemParameters: Record<string, string | number>,
  settings = {},
) {
  const { outcome } = await runServers(join(import.meta.dirname, 'coordinator.mjs'), '', {
    workload,
    seed,
    systemParameters,
    rate: 60,
    timeLimit: 2e9,
    fewSuccesses: true,
    script: { faults: [{ at: 1.3e9, kind: 'process/pause', node: 'n1' }] },
    ...settings,
  });
  return {
    valid: outcome.valid,
    message: outcome.verdicts.flatMap(({ anomalies }) => anomalies.map(({ message }) => message)).join('\n'),
    isChecked: evidenceOf(outcome.verdicts).guarantees?.progress,
  };
}

const RECOVERED = { valid: true, message: '', isChecked: true };

const WAYS = [
  ['lock', 'acquire lock1', 'held', 'every acquire with the key "lock1" failed'],
  ['lock', 'release .* n2', 'unavailable', 'n2 never recovered'],
  // These are 5 % of the operations. The sample of a short run can miss a smaller share.
  ['lease', 'revoke [0-9]*[13579] ', 'unavailable', 'every revoke with the key'],
] as const;

test.each(seeds(1).flatMap((seed) => WAYS.map((way) => [seed, ...way] as const)))(
  'seed %i: a %s service whose "%s" stays %s fails, and its slow twin passes',
  async (seed, workload, stuck, error, message) => {
    expect((await run(workload, seed, { stuck, error })).message).toContain(message);
    expect(await run(workload, seed, { stuck, error, until: 40 })).toEqual(RECOVERED);
  },
);

test.each(seeds(1))('a lock whose lease outlasts the bound is not stuck (seed %i)', async (seed) => {
  expect(await run('lock', seed, { lease: 3600 })).toEqual(RECOVERED);
});

test('a lock that stays held after its long lease is stuck', async () => {
  const { message } = await run('lock', 1, { stuck: 'release|acquire', error: 'held', lease: 200 });
  expect(message).toContain('never recovered');
});

test('a single lease whose renewal failed in the run, and still fails, is stuck', async () => {
  expect((await run('lease', 1, { stuck: 'renew 1[0-4] ' })).message).toContain('every renew with the key');
});

test('a log that withholds the messages of one key after the workload fails, and its slow twin passes', async () => {
  const way = { stuck: 'send .*log2', error: 'withheld', from: 2.5 };
  expect((await run('kafka', 1, way)).message).toContain('a further send was acknowledged');
  expect(await run('kafka', 1, { ...way, until: 100 })).toEqual(RECOVERED);
});

test('a set that withholds the additions of one node fails, although they are unreliable', async () => {
  const way = { stuck: 'add .* n2', flaky: 'add .* n2', period: 2, error: 'withheld', from: 2.5 };
  expect((await run('set', 1, way)).message).toContain('New data no longer arrives');
  expect(await run('set', 1, { ...way, until: 100 })).toEqual(RECOVERED);
});

test('a queue that withholds fewer messages than the run had indeterminate dequeues fails', async () => {
  const way = {
    ...{ stuck: 'enqueue .*[37]$', from: 2.5, flaky: 'dequeue', flakyFrom: 0, flakyFor: 2 },
    error: 'withheld',
  };
  expect((await run('queue', 1, way)).message).toContain('New data no longer arrives');
  expect(await run('queue', 1, { ...way, until: 100 })).toEqual(RECOVERED);
});

test('final polls that wait for recovery do not lower the success rate', async () => {
  expect(await run('kafka', 1, { stuck: 'poll', from: 2.5, until: 50 }, { fewSuccesses: false })).toEqual(
    RECOVERED,
  );
});

test('a log whose polls are mostly empty is not stuck', async () => {
  expect(await run('kafka', 1, { stuck: 'poll', error: 'withheld', from: 1, except: 12 })).toEqual(RECOVERED);
});

/** Runs a service with a rate limit. It gets stuck at the end of the workload. */
function runLimited(workload: string, rate: number, limit: number, stuck = '^$') {
  const time = rate > 3 ? 15 : rate > 1 ? 60 : 100;
  const script = { faults: [{ at: (time - 1) * 1e9, kind: 'process/pause', node: 'n1' }] };
  return run(workload, 1, { stuck, limit, from: time - 0.5 }, { rate, timeLimit: time * 1e9, script });
}

test('a lock service with 10 requests per second and a limit of 20 fails only if it is stuck', async () => {
  expect((await runLimited('lock', 10, 20)).valid).toBe(true);
  expect((await runLimited('lock', 10, 20, 'release')).message).toContain('never recovered');
});

test('a read that is too rare for the sample is repeated on the node that failed it', async () => {
  const settings = {
    workloadParameters: { reads: 0.02 },
    rate: 200,
    timeLimit: 6e9,
    script: { faults: [{ at: 5e9, kind: 'process/pause', node: 'n1' }] },
  };
  expect((await run('set', 1, { stuck: 'read .* n2', from: 5.5 }, settings)).message).toContain(
    'n2 never recovered',
  );
});

test('a recovery after the bound is too late', async () => {
  const { message } = await run('set', 1, { stuck: 'add', until: 200 });
  expect(message).toMatch(/never recovered.* failed for 1[23]\d\.\d+ s.*"unavailable".*"mismatch"/);
});

test('the final reads find a leader that recovers late', async () => {
  expect((await run('set', 1, { leader: 'n3', stuck: '.', until: 120 }, { nodes: 3 })).valid).toBe(true);
});
