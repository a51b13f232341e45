// @module-tag node-internals
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { hasBug } from '../../../src/findings/saved-bug.ts';
import { symptomsOf } from '../../../src/findings/symptom.ts';
import { untriaged } from '../../../src/findings/traits.ts';
import { runStore } from '../operations/run-store.ts';

const run = (workload: string, variant: string) =>
  runStore('', { system: join(import.meta.dirname, 'store.mjs'), workload }, variant);

test.each([
  ['register', 'late'],
  ['set', 'late'],
  ['set', 'dormant'],
])('a %s write that appears after the next write is not lost (%s)', async (workload, variant) => {
  const { anomalies, outcome } = await run(workload, variant);
  const kinds = anomalies.map(({ kind }) => kind);
  expect(kinds).toContain('invisible-write');
  expect(kinds).not.toContain('lost');
  expect(symptomsOf(outcome).map(({ key }) => key)).toContain('lost data');
  expect(hasBug(outcome, { anomalies: ['lost'] })).toBe(true);
});

test('a write that stays away is lost', async () => {
  const { anomalies } = await run('set', 'lossy');
  const kinds = anomalies.map(({ kind }) => kind);
  expect(kinds).toContain('lost');
  expect(kinds).not.toContain('invisible-write');
});

test('a known loss covers the milder names, but not the reverse', () => {
  const isKnown = (listed: string, kinds: string) =>
    untriaged({ kinds: [listed] }, [{ symptom: 'lost data', traits: { kinds } }], () => undefined).length ===
    0;
  expect([isKnown('lost', 'invisible-write'), isKnown('lost-update', 'missing')]).toEqual([true, true]);
  expect(isKnown('missing', 'lost')).toBe(false);
});
