// @module-tag slow
// @module-tag randomized

import { expect, test } from 'vitest';
import { causal as causalChecker, pram } from '../../../checkers/causal/causal.ts';
import { SESSION_GUARANTEES, sessionGuarantees } from '../../../checkers/causal/session-guarantees.ts';
import { sequential } from '../../../checkers/sequential/sequential.ts';
import type { Guarantee } from '../../../src/index.ts';
import { check, historyWith } from '../../checkers/story.ts';
import { seeds } from '../../effort.ts';
import {
  COUNTER,
  causal,
  converged,
  type DataType,
  type Definition,
  eachRead,
  LIST,
  processOrder,
  REGISTER,
  realTime,
  SET,
  serial,
  sessionGuarantee,
  snapshotIsolation,
} from './definitions.ts';
import {
  describeOperations,
  randomOperations,
  type TableWorkload,
  type TimedOp,
  validityUnder,
} from './random-histories.ts';

const never = () => false;
const both =
  (a: Definition, b: Definition): Definition =>
  (ops) =>
    a(ops) && b(ops);
const onlyAdded = sessionGuarantee();

/** Sets must keep their elements under every guarantee: after a read has missed a known element, a read must return it again. */
const nothingLost: Definition = (ops) => {
  const reads = ops.filter(({ f, outcome }) => f === 'read' && outcome === 'ok');
  return ops
    .filter(({ f, outcome }) => f === 'add' && outcome !== 'fail')
    .every((add) => {
      const saw = reads.filter(({ result }) => (result as unknown[]).includes(add.argument));
      const isKnownAt = (read: TimedOp) => [add, ...saw].some((op) => realTime(op, read));
      return reads.filter(isKnownAt).every((read) => saw.some((op) => !realTime(op, read)));
    });
};

/** Eventual consistency allows a set to list an element twice. */
const DISTINCT: DataType = (updates, result) => SET(updates, [...new Set(result as unknown[])]);

const CELLS: (readonly [TableWorkload, Guarantee, Definition])[] = [
  ['set', 'linearizable', serial(SET, realTime)],
  ['set', 'sequential', both(both(onlyAdded, nothingLost), serial(SET, processOrder))],
  ['set', 'causal', both(both(onlyAdded, nothingLost), causal(SET))],
  ['set', 'regular', both(nothingLost, eachRead(SET, realTime))],
  ...SESSION_GUARANTEES.map((name) => ['set', name, both(nothingLost, sessionGuarantee(name))] as const),
  ['set', 'eventual', both(eachRead(DISTINCT, never), converged(DISTINCT))],
  ['counter', 'linearizable', serial(COUNTER, realTime)],
  ['counter', 'regular', eachRead(COUNTER, realTime)],
  ['counter', 'eventual', both(eachRead(COUNTER, never), converged(COUNTER))],
  // The workload cannot test this guarantee, but still bounds every read.
  ['counter', 'causal', eachRead(COUNTER, never)],
  ['append', 'linearizable', serial(LIST, realTime)],
  ['append', 'sequential', both(onlyAdded, serial(LIST, processOrder))],
  ['append', 'serializable', serial(LIST, never)],
  ['append', 'repeatable-read', serial(LIST, never)],
  ['append', 'snapshot-isolation', snapshotIsolation],
  ['append', 'causal', both(onlyAdded, causal(LIST))],
  ...SESSION_GUARANTEES.map((name) => ['append', name, sessionGuarantee(name)] as const),
  ['register', 'linearizable', serial(REGISTER, realTime)],
  ['register', 'regular', eachRead(REGISTER, realTime)],
];

test.each(CELLS)('%s under %s agrees with brute force', (workload, guarantee, holds) => {
  const results = seeds(100).map((seed) => {
    const ops = randomOperations(workload, seed, 6);
    const valid = validityUnder(workload, [guarantee], historyWith(...ops));
    expect(valid, `seed ${seed}\n${describeOperations(ops)}\n`).toBe(holds(ops));
    return valid;
  });
  expect(new Set(results)).toEqual(new Set([true, false]));
});

/** All histories in which each mismatch is a read of another value. */
function withMismatchesAsReads(ops: readonly TimedOp[]): TimedOp[][] {
  const i = ops.findIndex(({ error }) => error === 'mismatch');
  if (i < 0) return [[...ops]];
  const { error: _, ...cas } = ops[i]!;
  const values = ops
    .filter((op) => op.key === cas.key && op.outcome !== 'fail' && !realTime(cas, op))
    .map(({ argument }) => [argument].flat().at(-1));
  return [...new Set([null, ...values])]
    .filter((value) => value !== (cas.argument as unknown[])[0])
    .flatMap((result) =>
      withMismatchesAsReads(ops.with(i, { ...cas, f: 'read', argument: null, result, outcome: 'ok' })),
    );
}

test.each([
  sequential(),
  causalChecker(),
  causalChecker({ level: 'causal-convergence' }),
  causalChecker({ level: 'causal-memory' }),
  pram(),
  ...SESSION_GUARANTEES.map((name) => sessionGuarantees([name])),
])('$name treats a mismatch as a read of some other value', (checker) => {
  for (const seed of seeds(100)) {
    const ops = randomOperations('register', seed, 9);
    const { valid, details } = check(checker, historyWith(...ops));
    const expected = withMismatchesAsReads(ops).some((reads) => check(checker, historyWith(...reads)).valid);
    expect([valid, details], `seed ${seed}\n${describeOperations(ops)}\n`).toEqual([expected, undefined]);
  }
});
