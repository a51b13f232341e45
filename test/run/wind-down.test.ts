// @module-tag slow
import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';
import { SECOND } from '../../src/core/world/nanos.ts';
import { runServers } from '../worlds/node/servers/run-servers.ts';

const STORE = fileURLToPath(new URL('./wind-down-store.mjs', import.meta.url));
const LONG = { rate: 5, timeLimit: 600 * SECOND };

test('after a crash loop of a minority, the final reads still show a loss, and the run replays', async () => {
  const run = () => runServers(STORE, '', { ...LONG, systemParameters: { loses: true } });
  const { outcome, found } = await run();
  expect(found).toEqual(expect.arrayContaining(['crashed', 'lost']));
  expect(outcome.counts.nanos).toBeLessThan(20 * SECOND);
  expect((await run()).outcome.fingerprint).toBe(outcome.fingerprint);
});

test('the healthy majority is not blamed for a crash loop', async () => {
  const { outcome, found } = await runServers(STORE, '', LONG);
  expect(found).toEqual(['crashed']);
  expect(outcome.endedBy).toMatchObject({ checker: 'crashes', hasFinalReads: true });
});

test('a repeated crash does not hide a failure to recover', async () => {
  const { found } = await runServers(STORE, '', {
    ...LONG,
    rate: 20,
    systemParameters: { broken: 3, fate: 'read-only' },
  });
  expect(found).toEqual(expect.arrayContaining(['crashed', 'never-recovered']));
});

test('crash loops of a majority stop the run, even during healing', async () => {
  const { outcome, found } = await runServers(STORE, '', {
    ...LONG,
    systemParameters: { broken: 2, loses: true },
  });
  expect(found).toEqual(['crashed']);
  expect(outcome.counts.nanos).toBeLessThan(6 * SECOND);
  expect(JSON.stringify(outcome.verdicts)).toContain('lost data may have gone unnoticed');
});

test('an unresponsive server ends the faults and the retries of the final reads', async () => {
  const { outcome, found } = await runServers(STORE, 'kill:targets=one,interval=8s', {
    ...LONG,
    rate: 0.5,
    nodes: 1,
    systemParameters: { fate: 'unready' },
  });
  expect(found).toEqual(['unresponsive']);
  expect(outcome.counts.nanos! - outcome.endedBy!.time).toBeLessThan(50 * SECOND);
});

test('the retries of the final reads count towards the wait for a server that is not ready', async () => {
  const script = { faults: [{ at: 3 * SECOND, kind: 'process/kill', node: 'n1' } as const] };
  const { outcome, found } = await runServers(STORE, '', {
    rate: 5,
    nodes: 1,
    script,
    systemParameters: { fate: 'unready' },
  });
  expect(found).toEqual(['unresponsive']);
  expect(outcome.counts.nanos).toBeLessThan(150 * SECOND);
});
