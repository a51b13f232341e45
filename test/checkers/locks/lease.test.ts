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
const alive = (from: number) => at(from, 'exists', { result: true });
const fault = (f: string, from = 50, fields: object = {}): StoryOp => ({
  process: 'nemesis',
  f,
  argument: { node: 'n1', ...fields },
  from,
});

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
  [
    'a renewal that a crash lost',
    [at(1_000, 'renew'), fault('process/kill', 1_100), gone(2_100)],
    ['early-expiry'],
  ],
  [
    'a renewal that a partition lost',
    [fault('network/cut'), at(1_000, 'renew'), gone(2_100)],
    ['early-expiry'],
  ],
  ['an expiry within the drift', [fault('clock/drift', 50, { ppm: 100_000 }), gone(1_900)], []],
  ['an expiry beyond the drift', [fault('clock/drift', 50, { ppm: 100_000 }), gone(1_000)], ['early-expiry']],
  ['an expiry within a clock step', [fault('clock/step', 50, { by: 1.5e9 }), gone(1_000)], []],
  ['an expiry beyond a clock step', [fault('clock/step', 50, { by: 0.5e9 }), gone(1_000)], ['early-expiry']],
  [
    'a renewal of a revoked lease after a crash',
    [fault('process/kill'), at(100, 'revoke'), at(200, 'renew')],
    ['lease-revived'],
  ],
  [
    'a renewal long after a pause',
    [fault('process/pause'), fault('heal', 60), at(100, 'revoke'), at(5_000, 'renew')],
    ['lease-revived'],
  ],
  ['an expiry within the grace', [alive(11_000)], []],
  ['a lease that does not expire', [alive(13_000)], ['late-expiry']],
  ['a lease that was renewed', [at(1_500, 'renew'), alive(13_000)], []],
  ['a renewal that may have been delayed', [at(100, 'renew', { outcome: 'info' }), alive(13_000)], []],
  ['a renewal long after the expiry', [at(60_000, 'renew')], ['late-expiry']],
  ['a lease during a partition', [fault('network/cut'), alive(60_000)], []],
  ['a lease soon after a pause', [fault('process/pause'), fault('heal', 50_000), alive(60_000)], []],
  [
    'a lease long after a partition',
    [fault('network/cut'), fault('heal', 5_000), alive(60_000)],
    ['late-expiry'],
  ],
  ['a fault after the deadline', [fault('network/cut', 59_000), alive(60_000)], ['late-expiry']],
  ['a crash that may have cost the quorum', [fault('process/kill'), alive(60_000)], []],
  [
    'a crash that left a quorum',
    [fault('process/kill'), { ...GRANT, key: 2, from: 3_000 }, alive(60_000)],
    ['late-expiry'],
  ],
  ['a clock that was set back', [fault('clock/step', 50, { by: -60e9 }), alive(60_000)], []],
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

test.each<[string, StoryOp[], string]>([
  ['the revocation that ended its lease', [at(50, 'renew'), at(110, 'revoke')], 'revoke'],
  ['the last extension of a lease that expired', [at(50, 'renew'), at(9_000, 'revoke')], 'renew'],
])('a lock without a lease is shown with %s', (_, story, f) => {
  const lock = at(100, 'lock', { to: 3_000, result: { revision: 5, owner: null } });
  const history = historyWith(GRANT, lock, ...story);
  const [anomaly] = check(lease(), history).anomalies;
  expect(anomaly!.ops.map((event) => history.fName(event))).toEqual([f, 'lock']);
});

test('staleRenewals permits only renewals, and only soon after a revocation', () => {
  const isValid = (...story: StoryOp[]) =>
    check(lease({ staleRenewals: true }), historyWith(GRANT, ...story)).valid;
  expect(isValid(at(100, 'revoke'), at(200, 'renew'))).toBe(true);
  expect(isValid(at(100, 'revoke'), alive(200))).toBe(false);
  expect(isValid(at(100, 'revoke'), at(20_000, 'renew'))).toBe(false);
  expect(isValid(gone(2_100), at(2_200, 'renew'))).toBe(false);
});

test('the finale reads a lease for long enough to prove that it does not expire', () => {
  const revoked = new Set<unknown>();
  const history = referenceHistory('lease', 1, {
    bug({ f, key }, completion) {
      if (f === 'revoke') revoked.add(key);
      return f === 'exists' && !revoked.has(key) ? { type: 'ok', value: true } : completion;
    },
  });
  const { counts } = check(lease(), history);
  expect(counts['late-expiry']).toBe(counts.granted! - counts.ended!);
  expect(counts['late-expiry']).toBeGreaterThan(0);
});

test('histories of a correct lessor pass, also when responses are lost', () => {
  for (const seed of seeds(20))
    expect(check(lease(), referenceHistory('lease', seed, { lost: (seed % 3) / 10 }))).toMatchObject({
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

test('a lease lasts for the time to live that the server has granted', () => {
  const kindsOf = (op: StoryOp) =>
    check(lease(), historyWith({ ...GRANT, result: { ttl: 15e9 } }, op)).anomalies.map(({ kind }) => kind);
  expect([alive(14_000), alive(26_000), gone(3_000)].map(kindsOf)).toEqual([
    [],
    ['late-expiry'],
    ['early-expiry'],
  ]);
});

test.each([
  ['lease-revived', [at(100, 'revoke'), at(60_000, 'renew')]],
  ['late-expiry', [alive(20_000), alive(40_000), alive(60_000), gone(61_000)]],
])('a %s that only damaged files excuse is a blind spot', (kind, ops) => {
  expect(check(lease(), historyWith(GRANT, ...ops)).anomalies).toMatchObject([{ kind }]);
  const { valid, names = {} } = check(lease(), historyWith(GRANT, fault('disk/bit-flip'), ...ops));
  expect([valid, ...Object.entries(names)]).toEqual([
    true,
    [expect.stringContaining(kind), 'excused-corruption'],
  ]);
});
