// @module-tag slow
// @module-tag randomized

import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { causal, pram } from '../../../checkers/causal/causal.ts';
import { SESSION_GUARANTEES, sessionGuarantees } from '../../../checkers/causal/session-guarantees.ts';
import type { Checker } from '../../../checkers/checker.ts';
import { linearizable } from '../../../checkers/linearizable/linearizable.ts';
import { sequential } from '../../../checkers/sequential/sequential.ts';
import { historyOf } from '../../../histories/builder.ts';
import { fuzz } from '../../effort.ts';
import { recorded } from '../other-workloads.ts';
import { check, historyWith } from '../story.ts';
import {
  isCausal,
  isCausalConvergent,
  isCausalMemory,
  isPram,
  isSequential,
  keepsGuarantee,
} from './definitions.ts';
import { historyOfSmall, type Small, smallRegisters } from './random-registers.ts';

/** The writes of even values become deletions, so their reads look like reads of the initial value. */
const isNull = (value: unknown) => (value as number) % 2 === 0;

function withDeletions(small: Small) {
  return historyOf(
    [...historyOfSmall(small)].map((op) =>
      isNull(op.value) ? { ...op, f: op.f === 'write' ? 'delete' : op.f, value: null } : op,
    ),
  );
}

/** Every history that `withDeletions` makes indistinguishable from this one. */
function lookalikesOf(small: Small): Small[] {
  let all = [small];
  for (const read of small.flat().filter(({ write, value }) => !write && isNull(value))) {
    const deletions = small
      .flat()
      .filter(({ write, key, value }) => write && key === read.key && isNull(value));
    all = all.flatMap((other) =>
      [{ value: 0 }, ...deletions].map(({ value }) =>
        other.map((session) => session.map((op) => (op === read ? { ...op, value } : op))),
      ),
    );
  }
  return all;
}

const MODELS: [Checker, (small: Small) => boolean][] = [
  [causal(), isCausal],
  [causal({ level: 'causal-convergence' }), isCausalConvergent],
  [causal({ level: 'causal-memory' }), isCausalMemory],
  [pram(), isPram],
  [sequential(), isSequential],
  ...SESSION_GUARANTEES.map((name): (typeof MODELS)[0] => [
    sessionGuarantees([name]),
    (small) => keepsGuarantee(small, name),
  ]),
];

for (const [checker, holds] of MODELS)
  test(`${checker.name} accepts a history with deletions exactly if some choice of sources satisfies the definition`, async () => {
    const verdicts = new Set<unknown>();
    const property = fc.property(
      fc.oneof(smallRegisters([3, 3, 2], 2), smallRegisters([4, 4], 1)),
      (small) => {
        const lookalikes = lookalikesOf(small);
        fc.pre(lookalikes.length <= 64);
        const { valid } = check(checker, withDeletions(small));
        verdicts.add(valid);
        expect(valid).toBe(lookalikes.some(holds));
      },
    );
    await fc.assert(property, fuzz(200, 1));
    expect(verdicts).toEqual(new Set([true, false]));
  });

test('a deletion is a cause: a client that sees it also sees the earlier writes of its process', () => {
  const history = historyWith(
    { process: 0, f: 'write', key: 'x', argument: 1 },
    { process: 1, f: 'read', key: 'x', result: 1 },
    { process: 0, f: 'write', key: 'y', argument: 2 },
    { process: 0, f: 'delete', key: 'x', outcome: 'info' },
    { process: 1, f: 'read', key: 'x' },
    { process: 1, f: 'read', key: 'y' },
  );
  expect(check(causal(), history).anomalies).toMatchObject([{ kind: 'WriteCOInitRead', key: 'y' }]);
});

test('many reads with several possible deletions are a blind spot only if the budget runs out', () => {
  const history = recorded([
    '0 write 1',
    '0 read nil = 1',
    '1 delete nil',
    '2 delete nil',
    ...Array(7).fill('0 read nil'),
    '3 read nil = 1',
  ]);
  expect(check(causal(), history)).toMatchObject({ valid: true, vacuous: [] });
  expect(causal().check(history, { budget: { steps: 100, bytes: 1e6 } })).toMatchObject({
    valid: true,
    details: { isUndecided: true },
    vacuous: [expect.stringMatching(/^7 reads of null/)],
  });
});

test('a linearizable register can be deleted', () => {
  const validity = (result: string) =>
    check(linearizable(), recorded(['0 write 1', '0 delete nil', `1 read nil = ${result}`])).valid;
  expect([validity('nil'), validity('1')]).toEqual([true, false]);
});
