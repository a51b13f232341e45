// @module-tag slow
// @module-tag node-internals
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { BlindSpots, evidenceOf, unverified, withDeferredGaps } from '../../../src/core/spec/blind-spots.ts';
import { closedFaultGaps } from '../../../src/core/spec/gaps.ts';
import { parseNemeses } from '../../../src/core/spec/nemesis-text.ts';
import type { Outcome } from '../../../src/core/spec/outcome.ts';
import { runStore } from '../operations/run-store.ts';

const KILLS = parseNemeses('kill:interval=300ms,duration=100ms');

async function run(variant: string, nemeses = KILLS): Promise<Outcome> {
  const input = { system: join(import.meta.dirname, 'store.mjs'), workload: 'set', rate: 200, settle: 20e9 };
  return (await runStore('', { ...input, nemeses }, variant)).outcome;
}

test('a run whose faults let hardly any operation succeed counts only if no other run has verified anything', async () => {
  const starved = await run('starved');
  expect(starved.valid).toBe('unknown');
  expect(starved.verdicts.at(-1)!.reason).toMatch(/^only \d+ of \d+ operations succeeded/);
  const { valid, verdicts, spec } = withDeferredGaps(starved);
  expect(valid).toBe(true);

  const spots = new BlindSpots<null>();
  const lasting = () => unverified(spots.lasting, spec).map(({ name }) => name);
  spots.add(evidenceOf(verdicts), null);
  expect(lasting()).toContain('few-successes');
  spots.close(closedFaultGaps(evidenceOf((await run('')).verdicts).gaps));
  expect(lasting()).not.toContain('few-successes');
});

test('without faults, such a run stays unknown', async () => {
  expect(withDeferredGaps(await run('starved', [])).valid).toBe('unknown');
});

test('a system that does not recover from such faults is stuck', async () => {
  expect((await run('dead')).valid).toBe(false);
});
