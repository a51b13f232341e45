// @module-tag slow
import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';
import { runServers } from '../node/servers/run-servers.ts';

const STORE = fileURLToPath(new URL('./member-store.mjs', import.meta.url));

const run = (mode: string, removed: string) =>
  runServers(STORE, `membership:targets=leader,interval=1s,duration=20s,removed=${removed}`, {
    rate: 30,
    systemParameters: { mode },
  });

test('clients reach a removed node that keeps running', async () => {
  expect((await run('plain', 'running')).found).toContain('stale-read');
});

test('a removed node is stopped if its module requires that, and healing adds it again', async () => {
  const { outcome, noticed } = await run('must-stop', 'running');
  expect(outcome.valid).toBe(true);
  expect(noticed.map(({ f }) => f).slice(-5)).toEqual([
    'members/left',
    'heal',
    'process/restart',
    'members/joined',
    'heal',
  ]);
});

test('a node that cannot join again is a violation that names the step and its last refusal', async () => {
  const { outcome, found } = await run('never-joins', 'stopped');
  expect(found).toEqual(['membership-stuck']);
  expect(outcome.verdicts.flatMap(({ anomalies }) => anomalies)[0]!.message).toMatch(
    /never joined the cluster: .* the step \w+ did not succeed .* Its last response was "busy"/,
  );
});

const abandon = (mode: string) =>
  runServers(STORE, 'membership:kinds=abandon,interval=500ms', { rate: 30, systemParameters: { mode } });

test('a removal that is asked for once is neither repeated nor undone, and its node need not recover', async () => {
  const { outcome, noticed } = await abandon('unanswered');
  expect(outcome.valid).toBe(true);
  const steps = noticed.map(({ f }) => f).filter((f) => /^members\/(?!leave|join$)/.test(f));
  expect(steps).toEqual(['members/unanswered', 'members/retired']);
});

test('the other nodes must recover from a removal that is asked for once', async () => {
  expect((await abandon('wedged')).found).toEqual(['never-recovered']);
});
