import { expect, test } from 'vitest';
import { MILLISECOND, SECOND } from '../../../src/core/world/nanos.ts';
import type { ScriptedSpec } from '../../../src/run/shrink/scripted-spec.ts';
import { shrink } from '../../../src/run/shrink/shrink.ts';

/** The servers are ready after two seconds, and the time limit counts from then. */
const READY = 2 * SECOND;

const operations = Array.from({ length: 20 }, (_, i) => ({
  at: READY + i * SECOND,
  thread: 0,
  f: 'write',
  value: i,
}));
const RECORDED = {
  ...{ seed: 1, nodes: 1, concurrency: 1, timeLimit: 30 * SECOND, recovery: 0, settle: 10 * SECOND },
  script: { operations, faults: [] },
} as unknown as ScriptedSpec;

test('a search over slow runs cuts the time first, and never schedules an operation before the servers are ready', async () => {
  const culprit = operations[3]!;
  const tried: ScriptedSpec[] = [];
  const fails = (spec: ScriptedSpec) => {
    tried.push(spec);
    return spec.script.operations.some(({ at, value }) => value === 3 && at < READY + spec.timeLimit);
  };
  const small = await shrink(
    RECORDED,
    { operations: new Set([culprit]), complete: culprit.at + MILLISECOND },
    { isSlow: true, firstThatFails: async (specs) => specs.findIndex(fails) },
  );
  expect(small.script.operations.map(({ value }) => value)).toEqual([3]);
  expect(tried.filter(({ timeLimit, settle }) => timeLimit + settle > 4 * SECOND)).toEqual([]);
  expect(small.script.operations[0]!.at).toBeGreaterThanOrEqual(READY);
  expect(small.timeLimit).toBeLessThan(SECOND);
});
