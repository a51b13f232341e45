// @module-tag slow
import { expect, test } from 'vitest';
import { MILLISECOND, SECOND } from '../../../src/core/world/nanos.ts';
import { excerptsOf } from '../../../src/search/shrink/excerpts.ts';
import { endedEarly, startOf } from '../../../src/search/shrink/less-time.ts';
import type { ScriptedSpec } from '../../../src/search/shrink/scripted-spec.ts';
import { shrink } from '../../../src/search/shrink/shrink.ts';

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

test('a search over slow runs tries no test twice, and none without time', async () => {
  const needed = [2, 9, 15];
  const tried: ScriptedSpec[] = [];
  const fails = (spec: ScriptedSpec) => {
    tried.push(spec);
    const inTime = spec.script.operations.filter(({ at }) => at < READY + spec.timeLimit);
    return needed.every((value) => inTime.some((op) => op.value === value));
  };
  const small = await shrink(
    RECORDED,
    { operations: new Set([operations[9]!, operations[15]!]), complete: operations[15]!.at + MILLISECOND },
    { isSlow: true, firstThatFails: async (specs) => specs.findIndex(fails) },
  );
  expect(small.script.operations.map(({ value }) => value)).toEqual(needed);
  expect(new Set(tried.map((spec) => JSON.stringify(spec))).size).toBe(tried.length);
  expect(tried.filter(({ timeLimit }) => timeLimit <= 0)).toEqual([]);
  expect(small.timeLimit).toBeLessThan(2 * SECOND);
});

test('excerpts begin when the servers are ready, and rotate the nodes of operations and faults together', () => {
  const read = { at: 17_100 * MILLISECOND, thread: 0, f: 'read', value: 'n1', node: 'n3' };
  const faults = [
    { at: 5 * SECOND, kind: 'process/kill', node: 'n1' },
    { at: 16_900 * MILLISECOND, kind: 'network/cut', grudge: { n3: ['n1', 'n2'] } },
  ];
  const spec = {
    ...RECORDED,
    nodes: 3,
    script: { operations: [...operations, read], faults },
  } as ScriptedSpec;
  const violation = { operations: new Set([operations[15]!, read]), complete: read.at + MILLISECOND };
  const excerpts = excerptsOf(spec, violation, { readyAt: READY, from: faults[1]!.at });
  expect(excerpts.map(({ script }) => script.operations.length)).toEqual([2, 3, 2, 3, 2, 3]);
  expect(excerpts.filter(({ timeLimit, settle }) => timeLimit + settle > 2 * SECOND)).toEqual([]);
  expect(excerpts[2]!.script).toMatchObject({
    operations: [
      { at: READY + 200 * MILLISECOND, value: 15 },
      { value: 'n1', node: 'n1' },
    ],
    faults: [{ at: READY + 100 * MILLISECOND, grudge: { n1: ['n2', 'n3'] } }],
  });
});

test('a run that crashed before its first operation keeps its time limit', () => {
  const empty = { ...RECORDED, script: { operations: [], faults: [] } };
  expect(endedEarly(empty, startOf(empty)).timeLimit).toBe(RECORDED.timeLimit);
});
