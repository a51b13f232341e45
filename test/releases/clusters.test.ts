// @module-tag slow
// @module-tag gate
// Membership changes and eventual consistency, in built-in systems and in a user's server module.
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { IS_GATE, nightlyUnless } from '../suite/tags.ts';
import { jsonAt, keepWarm, textAt } from '../suite/warm-commands.ts';
import { runServers } from '../worlds/node/servers/run-servers.ts';
import { copyOf } from './copy-of.ts';
import { describeReplay } from './describe-replay.ts';

keepWarm();

const RELEASE = '0.6.0';

/** In run 4, other replicas have the updates that the releases called lost. */
const gossip = (seed: number) => ({ like: 'files', corrected: seed === 4 ? 'lost-update' : undefined });

describeReplay(RELEASE, 'raft-1');
describeReplay(RELEASE, 'eventual-kv-1');
// Registers under partitions, a set under membership changes and a counter under kills: first correct, then without repair.
// CI replays one run of each workload. The gate and the nightly tier replay all.
for (const seed of [1, 2, 3, 4, 5, 6])
  describeReplay(RELEASE, `gossip-${seed}`, { ...gossip(seed), ...nightlyUnless(IS_GATE || seed % 2 === 1) });

// 0.7.0 has the same runs. CI replays a run with diverging final reads.
for (const id of ['raft-1', 'eventual-kv-1']) describeReplay('0.7.0', id, nightlyUnless(IS_GATE));
for (const seed of [1, 2, 3, 4, 5, 6])
  describeReplay('0.7.0', `gossip-${seed}`, { ...gossip(seed), ...nightlyUnless(IS_GATE || seed === 4) });

// The nightly tier replays the same runs of 0.8.0.
for (const id of ['raft-1', 'eventual-kv-1']) describeReplay('0.8.0', id, { tags: ['nightly'] });
for (const seed of [1, 2, 3, 4, 5, 6])
  describeReplay('0.8.0', `gossip-${seed}`, { ...gossip(seed), tags: ['nightly'] });

test('the saved regressions of a server still fail', async () => {
  const results = await jsonAt(copyOf(RELEASE), 'regress', 'clusters', '--known', '--threads', '1');
  const stillFails = { state: 'passed', found: expect.stringMatching(/^still fails/) };
  expect(results).toMatchObject([stillFails, stillFails, stillFails]);
});

test('the finding of a server stays known in a new campaign', async () => {
  const flags = ['--known', 'known.yaml', '--no-report', '--threads', '1'];
  const { code, text } = await textAt(copyOf(RELEASE), 'campaign', 'gossip.campaign.yaml', ...flags);
  expect({ code, text }).toEqual({ code: 0, text: expect.stringContaining('known findings bc25215c') });
});

test.each([
  ['register', 'partition'],
  ['set', 'membership'],
  ['counter', 'kill'],
])('the correct server passes a new run of %s under %s', async (workload, nemesis) => {
  const system = join(copyOf(RELEASE), 'gossip.mjs');
  const load = { workload, rate: 20, timeLimit: 2e9, recovery: 1e9, settle: 1e9 };
  const { outcome } = await runServers(system, `${nemesis}:interval=300ms,duration=1s`, load);
  expect(outcome.valid, JSON.stringify(outcome.verdicts)).toBe(true);
});
