// @module-tag randomized
import { expect, test } from 'vitest';
import { operationsOf } from '../../../checkers/history/operations.ts';
import { lease } from '../../../checkers/locks/lease.ts';
import { randomOf } from '../../../src/core/world/random.ts';
import { seeds } from '../../effort.ts';
import { check, historyWith, type StoryOp } from '../story.ts';
import { referenceHistory } from '../watches/reference-store.ts';

const at = (from: number, f: string, more: Partial<StoryOp> = {}): StoryOp => ({
  process: from,
  f,
  key: 1,
  from,
  ...more,
});
const GRANT = at(0, 'grant', { argument: { ttl: 2e9 } });
const gone = (from: number) => at(from, 'exists', { result: false });
const fault = (f: string): StoryOp => ({ process: 'nemesis', f, argument: { node: 'n1' }, from: 50 });

test.each<[string, StoryOp[], string[]]>([
  ['an expiry in time', [at(100, 'exists', { result: true }), gone(2_100)], []],
  [
    'a renewal that overlaps the revocation',
    [at(100, 'revoke', { to: 200 }), at(150, 'renew', { to: 300 })],
    [],
  ],
  [
    'a revocation with an unknown outcome',
    [at(100, 'revoke', { outcome: 'info' }), at(200, 'renew'), gone(300)],
    [],
  ],
  ['a renewal that a crash may have lost', [fault('process/kill'), at(1_000, 'renew'), gone(2_100)], []],
  ['an early expiry under a fast clock', [fault('clock/drift'), gone(1_000)], []],
  ['a lock of its owner', [at(100, 'lock', { result: { revision: 5, owner: 1 } })], []],
  ['a renewal by a deposed leader', [fault('process/pause'), at(100, 'revoke'), at(200, 'renew')], []],
  ['a renewal after the revocation', [at(100, 'revoke'), at(200, 'renew')], ['lease-revived']],
  ['a key that returns', [gone(2_100), at(2_200, 'exists', { result: true })], ['lease-revived']],
  ['an early expiry', [fault('process/kill'), gone(1_000)], ['early-expiry']],
  ['an ignored renewal', [at(1_000, 'renew'), gone(2_100)], ['early-expiry']],
  [
    'a lock of another lease',
    [at(100, 'lock', { result: { revision: 5, owner: 2 } })],
    ['lock-without-lease'],
  ],
])('%s', (_, story, kinds) => {
  expect(check(lease(), historyWith(GRANT, ...story)).anomalies.map(({ kind }) => kind)).toEqual(kinds);
});

test('histories of a correct lessor pass, also when responses are lost', () => {
  for (const seed of seeds(20))
    expect(check(lease(), referenceHistory('lease', seed, (seed % 3) / 10))).toMatchObject({
      valid: true,
      vacuous: [],
    });
});

test('a lease is revived exactly if no single moment of its end explains all observations', () => {
  const verdicts = new Set<boolean>();
  for (const seed of seeds(300)) {
    const random = randomOf(seed);
    const looks = Array.from({ length: 4 }, (_, i) => {
      const from = 3_000 + 10 * random.int(20) + i;
      return at(from, 'exists', { to: from + 5 + 10 * random.int(8), result: random.chance(0.5) });
    });
    const history = historyWith(GRANT, ...looks);
    const explains = (moment: number) =>
      operationsOf(history)
        .slice(1)
        .every(({ begin, end, result }) => (result ? begin < moment : end > moment));
    const isExplained = Array.from({ length: history.length + 1 }, (_, i) => i - 0.5).some(explains);
    verdicts.add(isExplained);
    expect(check(lease(), history).valid, `seed ${seed}`).toBe(isExplained);
  }
  expect(verdicts.size).toBe(2);
});
