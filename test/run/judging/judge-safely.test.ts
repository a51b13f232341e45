// @module-tag slow
import { expect, onTestFinished, test } from 'vitest';
import { resolveSpec } from '../../../src/core/spec/resolve.ts';
import type { SpecInput } from '../../../src/core/spec/schema.ts';
import { SECOND } from '../../../src/core/world/nanos.ts';
import { judge } from '../../../src/run/judging/judge.ts';
import { judgeSafely } from '../../../src/run/judging/judge-in-thread.ts';
import { performTest } from '../../../src/run/perform/perform-test.ts';
import { registry } from '../../../src/run/registry.ts';

test.each<[string, SpecInput, number]>([
  ['a linearizable history', { workload: 'register' }, 0],
  ['a stale read', { bugs: ['stale-leader-read'], timeLimit: 8 * SECOND }, 0],
  ['a history of transactions', { workload: 'append' }, 1],
])('%s gets the verdicts of the full budget', async (_, input, expectedThreads) => {
  const spec = { timeLimit: SECOND, settle: 2 * SECOND, ...input, system: 'raft', seed: 6 };
  const resolved = resolveSpec(spec, registry);
  const performed = await performTest(resolved, {});
  let threads = 0;
  const count = () => void threads++;
  process.on('worker', count);
  onTestFinished(() => void process.off('worker', count));
  expect(await judgeSafely(resolved, performed)).toEqual(judge(resolved, performed));
  expect(threads).toBe(expectedThreads);
});
