// @module-tag slow
import { expect, test } from 'vitest';
import { resolveSpec } from '../../src/core/spec/resolve.ts';
import { SECOND } from '../../src/core/world/nanos.ts';
import { fingerprintOf } from '../../src/run/judging/judge.ts';
import { performTest } from '../../src/run/perform/perform-test.ts';
import { registry } from '../../src/run/registry.ts';

test('a run that is out of real time lowers its time limit, and equals the run with that limit', async () => {
  const input = { system: 'raft', seed: 1, timeLimit: 3_600 * SECOND };
  const cut = await performTest(resolveSpec(input, registry), { maxTime: 100 });
  expect(cut.timeLimit).toBeLessThan(input.timeLimit);
  const whole = await performTest(resolveSpec({ ...input, timeLimit: cut.timeLimit }, registry));
  expect(fingerprintOf(cut)).toBe(fingerprintOf(whole));
});
