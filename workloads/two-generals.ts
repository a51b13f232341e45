import { stats } from '../checkers/any-run/stats.ts';
import { splitChecker } from '../checkers/deadline.ts';
import { coordinatedAttack } from '../checkers/generals/coordinated-attack.ts';
import { operations } from '../src/core/generator/operations.ts';
import { readEverywhere } from './shared/final-reads.ts';
import { deadlineFor } from './shared/guarantees.ts';
import type { Workload } from './shared/workload.ts';

/**
 * The two generals problem, with one key per battle.
 *
 * - `plan` has a general propose a battle.
 * - `log`, the final read on both nodes, returns the battles in which that general attacks, each as `[battle, "attack"]`.
 */
export const twoGenerals: Workload = {
  name: 'two-generals',
  about: 'either general proposes battles; in each battle, both generals or neither must attack',
  parameters: {},
  generator() {
    let planned = 0;
    return operations(() => ({ f: 'plan', key: `battle${++planned}`, value: null }));
  },
  finale: (options) => readEverywhere(options, [{ f: 'log', value: null }]),
  checks: ['coordinated-attack', 'termination'],
  checkers(options) {
    const deadline = deadlineFor(options, 'termination');
    if (deadline === undefined) return [coordinatedAttack(), stats()];
    return [...splitChecker(coordinatedAttack(deadline), 'termination', deadline), stats()];
  },
};
