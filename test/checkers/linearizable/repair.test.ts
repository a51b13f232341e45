// @module-tag randomized
import { expect, test } from 'vitest';
import { type RegisterRun, registerHistory } from '../../../bench/histories/register-histories.ts';
import { DEFAULT_BUDGET } from '../../../checkers/checker.ts';
import { intervalsOf } from '../../../checkers/linearizable/intervals.ts';
import { linearizable } from '../../../checkers/linearizable/linearizable.ts';
import { ChainChecker } from '../../../checkers/linearizable/register/check.ts';
import { CAS, encodeRegisters, FAILED_CAS } from '../../../checkers/linearizable/register/encode.ts';
import { registerProblem } from '../../../checkers/linearizable/register/search.ts';
import { searchPortfolio } from '../../../checkers/linearizable/search/portfolio.ts';
import { seeds } from '../../effort.ts';

const RUN: RegisterRun = { operations: 14, keys: 1, clients: 3, pending: 2, reads: 35, writes: 25, seed: 1 };

test('guessing what failed compare-and-sets found accepts only registers that the search accepts', () => {
  const seen = { repaired: 0, broken: 0 };
  for (const seed of seeds(3_000)) {
    const registers = encodeRegisters(intervalsOf(registerHistory({ ...RUN, seed })), null);
    const ops = registers.at(0);
    // Half of the histories report a successful compare-and-set as failed, which may be a violation.
    const lie = ops.kind.lastIndexOf(CAS);
    if (seed % 2 === 0 && lie >= 0 && ops.ret[lie]! < 2 * RUN.operations) ops.kind[lie] = FAILED_CAS;
    const checker = new ChainChecker(registers.values.length, registers.largest);
    const isValid = searchPortfolio(registerProblem(ops), DEFAULT_BUDGET).verdict === 'linearizable';
    const isRepaired = checker.repairs(ops);
    expect(isRepaired && !isValid, `seed ${seed}`).toBe(false);
    if (isRepaired && checker.decide(ops) === 'ambiguous') seen.repaired++;
    if (!isValid) seen.broken++;
  }
  expect(seen.repaired).toBeGreaterThan(10);
  expect(seen.broken).toBeGreaterThan(10);
});

test('a long register with unanswered compare-and-sets needs no search', () => {
  const history = registerHistory({ ...RUN, operations: 5_000, pending: 50 });
  const registers = encodeRegisters(intervalsOf(history), null);
  expect(new ChainChecker(registers.values.length, registers.largest).decide(registers.at(0))).toBe(
    'ambiguous',
  );
  const verdict = linearizable().check(history, { budget: DEFAULT_BUDGET });
  expect(verdict).toMatchObject({ valid: true, counts: { searched: 0 } });
});
