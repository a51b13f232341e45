// @module-tag slow
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { parseNemeses } from '../../../src/core/spec/nemesis-text.ts';
import { resolveSpec, runSpec } from '../../../src/index.ts';
import { registryWith } from '../../../src/run/user-files/registry-with.ts';

test.each([
  [{ declares: true }, []],
  [{ declares: false }, ['never-recovered']],
  [{ stuck: true }, ['never-recovered']],
])(
  'a client with its own name for a mismatch, and %o, has the anomalies %j',
  async (systemParameters, kinds) => {
    const input = {
      system: join(import.meta.dirname, 'own-errors.mjs'),
      systemParameters,
      // With many keys, the recovery check draws no other `cas` that fits the value of a key.
      workloadParameters: { keys: 30, cas: 3 },
      nemeses: parseNemeses('pause:interval=700ms,duration=200ms'),
      world: 'sim' as const,
      seed: 1,
      rate: 30,
      timeLimit: 2e9,
      settle: 0,
      fewSuccesses: true,
    };
    const { outcome } = await runSpec(resolveSpec(input, await registryWith(input)));
    expect(outcome.verdicts.flatMap(({ anomalies }) => anomalies.map(({ kind }) => kind))).toEqual(kinds);
    expect(outcome.valid).toBe(kinds.length === 0);
  },
);
