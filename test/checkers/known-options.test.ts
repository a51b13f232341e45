import { expect, test } from 'vitest';
import * as checkers from '../../checkers/index.ts';
import { HistoryBuilder } from '../../histories/index.ts';
import { episodic } from '../../nemeses/index.ts';

const { broadcast, clock, convergence, linearizable, pnCounter, runChecker, sequential, sessionGuarantees } =
  checkers;

/** The exported functions that take no options, but checkers, histories, names or values. */
const OTHERS = /^(compose|invariant|mapped|measured|runCheckers?|suitedTo|together|\w+Model)$/;
const FACTORIES = Object.entries(checkers).filter(
  ([name, value]) => typeof value === 'function' && !OTHERS.test(name),
);

const call = (factory: unknown, ...args: unknown[]) =>
  Reflect.apply(factory as () => unknown, undefined, args);

test.each(FACTORIES)('%s rejects an unknown option', (name, factory) => {
  expect(() => call(factory, { misspelt: true })).toThrow(`${name}: `);
});

const MODEL = { init: () => 0, step: () => 0 };

class Misspelt {
  init = MODEL.init;
  step = MODEL.step;
  refuse() {}
}

test.each<[unknown, unknown[], string]>([
  [linearizable, [{ modle: 1 }], 'linearizable: unknown option modle (did you mean "model"?)'],
  [episodic, [{ paramters: 1 }], 'episodic: unknown option paramters (did you mean "parameters"?)'],
  [convergence, [{ withn: 1 }], 'the deadline of convergence: unknown option withn (did you mean "within"?)'],
  [convergence, [{ within: '5 s' }], 'within must be a number'],
  [convergence, [undefined, { inital: 1 }], '(did you mean "initial"?)'],
  [pnCounter, [undefined, { inital: 1 }], '(did you mean "initial"?)'],
  [sessionGuarantees, [undefined, { inital: 1 }], '(did you mean "initial"?)'],
  [sessionGuarantees, [['read-your-write']], '(did you mean "read-your-writes"?)'],
  [sessionGuarantees, [[]], 'must list some of'],
  [broadcast, [{ deadline: { within: 1, tolerate: 1 } }], '(did you mean "tolerates"?)'],
  [clock, [{ ratePpm: 1 }], 'driftPpm must be a number'],
  [linearizable, [{ model: { ...MODEL, partiton() {} } }], 'no field "partiton" (did you mean "partition"?)'],
  [sequential, [{ model: new Misspelt() }], 'no field "refuse" (did you mean "refuses"?)'],
])('a misspelling is named: %#', (factory, args, message) => {
  expect(() => call(factory, ...args)).toThrow(message);
});

class Seats {
  partitions = 3;
  init() {
    return [];
  }
  step(taken: number[], { argument }: checkers.ModelOperation) {
    return this.has(taken, argument) ? undefined : [...taken, argument as number];
  }
  has(taken: unknown[], seat: unknown) {
    return taken.includes(seat);
  }
  _equals() {}
}

test.each([
  [[1, 2], true],
  [[1, 1], false],
])('a class with fields of its own is a model: %j', (seats, valid) => {
  const history = new HistoryBuilder();
  for (const [i, value] of seats.entries())
    for (const type of ['invoke', 'ok'] as const)
      history.append({ time: i, process: 0, type, f: 'take', value });
  expect(
    runChecker(linearizable({ model: new Seats() }), history.build(), { budget: checkers.DEFAULT_BUDGET })
      .valid,
  ).toBe(valid);
});
