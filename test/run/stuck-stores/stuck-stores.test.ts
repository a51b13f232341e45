// @module-tag slow
// @module-tag randomized

import { join } from 'node:path';
import { expect, test } from 'vitest';
import { nemeses } from '../../../nemeses/index.ts';
import { evidenceOf } from '../../../src/core/spec/blind-spots.ts';
import { parseNemeses } from '../../../src/core/spec/nemesis-text.ts';
import { randomOf, resolveSpec, runSpec } from '../../../src/index.ts';
import { registryWith } from '../../../src/run/user-files/registry-with.ts';
import { seeds } from '../../effort.ts';

const fileOf = (name: string) => join(import.meta.dirname, name);
const { WAYS }: { WAYS: Record<string, { keys?: number; blocksJoins?: boolean }> } = await import(
  fileOf('ways.mjs')
);

const PACE = 'interval=700ms,duration=400ms';
const MEMBERSHIP = `membership:${PACE}`;
const NEMESES = [
  ...['partition', 'packet', 'clock', 'kill', 'pause', 'disk'].map((name) => `${name}:${PACE}`),
  `clock:kinds=hours,${PACE}`,
  `disk:kinds=eio+enospc,${PACE}`,
  ...['reconnect', 'lag', 'maintenance'].map((name) => `${name}:interval=700ms`),
  MEMBERSHIP,
  'churn',
  'recoveries',
  'sites',
  'swarm',
];

/** Each nemesis alone, and then all pairs. The cases take them in turn. */
const MIXES = [
  ...NEMESES.map((nemesis) => [nemesis]),
  ...randomOf('pairs').shuffle(
    NEMESES.flatMap((first, i) => NEMESES.slice(i + 1).map((second) => [first, second])),
  ),
];

const CASES = seeds(1).flatMap((seed) =>
  Object.keys(WAYS).map((way, i, ways) => {
    const random = randomOf(`${seed} ${way}`);
    const mix = MIXES[((seed - 1) * ways.length + i) % MIXES.length]!;
    const { blocksJoins } = WAYS[way]!;
    return {
      way,
      seed,
      faults: [...new Set(blocksJoins ? [MEMBERSHIP, ...mix] : mix)],
      from: blocksJoins ? 0 : random.between(15, 29) / 10,
      until: random.between(5, 110),
    };
  }),
);

async function run({ way, seed, faults, from, until }: (typeof CASES)[number], isRenamed = false) {
  const input = {
    system: fileOf(isRenamed ? 'renamed-store.mjs' : 'store.mjs'),
    systemParameters: { way, from, until },
    workload: fileOf('workload.mjs'),
    workloadParameters: { keys: WAYS[way]!.keys ?? 3, ...(isRenamed && { names: 'peek poke shard-' }) },
    nemeses: faults.flatMap((text) => parseNemeses(text)),
    world: 'sim' as const,
    seed,
    rate: 30,
    timeLimit: 3e9,
    settle: 0,
    fewSuccesses: true,
  };
  const { outcome } = await runSpec(resolveSpec(input, await registryWith(input)));
  return {
    valid: outcome.valid,
    found: outcome.verdicts.flatMap(({ anomalies }) => anomalies.map(({ kind }) => kind)),
    isChecked: evidenceOf(outcome.verdicts).guarantees?.progress,
  };
}

test('the cases draw from every nemesis but the Byzantine one, which only actors support', () => {
  const used = NEMESES.map((text) => text.split(':')[0]);
  expect(new Set([...used, 'byzantine'])).toEqual(new Set(Object.keys(nemeses)));
});

test.each(CASES)(
  '$way: the stuck store fails, and its slow twin passes (seed $seed, $faults)',
  async (twin) => {
    const isRenamed = twin.until % 2 === 0;
    expect(await run({ ...twin, until: 1e9 }, isRenamed)).toMatchObject({
      valid: false,
      found: [expect.stringMatching(/^(never-recovered|unresponsive|membership-stuck)$/)],
    });
    expect(await run(twin, isRenamed)).toEqual({ valid: true, found: [], isChecked: true });
  },
);
