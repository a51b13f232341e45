import { expect, test } from 'vitest';
import { exitCodeOf, type Gate, type Result } from '../../src/findings/gate.ts';

const finding = (fields: object, fastest = {}) => ({
  findings: [{ id: 'a', status: 'new', valid: false, fastest, ...fields }],
});
const runs = (...tests: object[]) => ({
  tests: tests.map((counts) => ({ runs: 3, invalid: 0, unknown: 0, withoutFinalReads: 0, ...counts })),
});
const UNREAD = { invalid: 3, withoutFinalReads: 3 };

test.each<[string, number, object, Result[]?]>([
  ['no finding', 0, {}],
  ['a new finding', 1, finding({})],
  ['a new finding that is added to the file', 0, { ...finding({}), updatesKnown: true }],
  ['a known finding', 0, finding({ status: 'known' })],
  ['a known finding that no replay has decided', 2, finding({ status: 'known', isUndecided: true })],
  ['a documented weakness', 0, finding({ status: 'documented' })],
  ['a documented weakness without a file', 1, { ...finding({ status: 'documented' }), hasKnown: false }],
  ['an unconfirmed finding', 2, { ...finding({}, { isUnconfirmed: true }), updatesKnown: true }],
  ['an unknown verdict', 2, finding({ valid: 'unknown' })],
  ['a crash of Momus', 70, { ...finding({ valid: 'crashed' }), updatesKnown: true }],
  ['an error of the user', 64, finding({ valid: 'crashed' }, { mistake: true })],
  ['a violation beside a crash', 1, finding({}), ['crash']],
  ['a test without a run', 2, runs({}, { runs: 0 })],
  ['a sampled test without a run', 0, { ...runs({}, { runs: 0 }), areSamples: true }],
  ['a test whose runs are all unknown', 2, runs({}, { unknown: 3 })],
  ['a sampled test with one unknown run', 0, { ...runs({}, { runs: 1, unknown: 1 }), areSamples: true }],
  ['a test without final reads', 2, runs({}, UNREAD)],
  ['sampled tests without final reads', 2, { ...runs(UNREAD, { runs: 0 }), areSamples: true }],
  ['blind spots', 2, { blindSpots: '1 test has blind spots' }],
])('%s exits with %i', (_, code, fields, others) => {
  const gate = { findings: [], hasKnown: true, hasTestedNothing: false, ...runs({}), ...fields } as Gate;
  expect(exitCodeOf(gate, others)).toBe(code);
});
