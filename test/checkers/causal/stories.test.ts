import { expect, test } from 'vitest';
import { type CausalLevel, causal, pram } from '../../../checkers/causal/causal.ts';
import type { SessionGuarantee } from '../../../checkers/causal/guarantee-violations.ts';
import { sessionGuarantees } from '../../../checkers/causal/session-guarantees.ts';
import type { Verdict } from '../../../checkers/checker.ts';
import type { History } from '../../../histories/history.ts';
import { blamed, check, historyWith, type StoryOp } from '../story.ts';

const write = (process: number, key: string, value: number, more: Partial<StoryOp> = {}): StoryOp => ({
  process,
  f: 'write',
  key,
  argument: value,
  ...more,
});
const read = (process: number, key: string, value: number | null): StoryOp => ({
  process,
  f: 'read',
  key,
  result: value,
});

const judged = (history: History, level: CausalLevel = 'causal'): Verdict =>
  check(causal({ level }), history);
const told = (history: History, level: CausalLevel = 'causal'): string[] =>
  blamed(history, judged(history, level));

/** Right at every level; what surrounds the violations below must not be blamed. */
const NOISE: readonly StoryOp[] = [write(8, 'n', 80), read(9, 'n', 80), write(9, 'm', 90), read(8, 'm', 90)];

test('a right history passes every level and is not vacuous', () => {
  const history = historyWith(
    ...NOISE,
    write(0, 'x', 1),
    read(1, 'x', 1),
    write(1, 'x', 2),
    read(0, 'x', 2),
    read(2, 'x', null),
  );
  for (const level of ['causal', 'causal-convergence', 'causal-memory'] as const) {
    expect(judged(history, level)).toMatchObject({
      valid: true,
      vacuous: [],
      counts: { reads: 5, writes: 4, sessions: 5 },
    });
  }
  expect(check(pram(), history).valid).toBe(true);
  expect(check(sessionGuarantees(), history).valid).toBe(true);
});

test('WriteCORead: a read of a value that was replaced in its causal past', () => {
  const history = historyWith(
    ...NOISE,
    write(0, 'x', 1),
    read(1, 'x', 1),
    write(1, 'x', 2),
    write(1, 'y', 3),
    read(2, 'y', 3),
    read(2, 'x', 1),
  );
  expect(told(history)).toEqual(['WriteCORead: 0 write, 1 read, 1 write, 1 write, 2 read, 2 read']);
});

test('WriteCOInitRead: a read of the initial value after a write that happened before it', () => {
  const history = historyWith(
    ...NOISE,
    write(0, 'x', 1),
    write(0, 'y', 2),
    read(1, 'y', 2),
    read(1, 'x', null),
  );
  expect(told(history)).toEqual(['WriteCOInitRead: 0 write, 0 write, 1 read, 1 read']);
});

test('ThinAirRead: a value that nobody wrote, or only a failed write', () => {
  const history = historyWith(
    ...NOISE,
    write(0, 'x', 1, { outcome: 'fail' }),
    read(1, 'x', 1),
    read(1, 'x', 7),
  );
  expect(told(history)).toEqual(['ThinAirRead: 1 read', 'ThinAirRead: 0 write, 1 read']);
});

test('CyclicCO: effects that come before their causes', () => {
  const history = historyWith(...NOISE, read(0, 'y', 2), write(0, 'x', 1), read(1, 'x', 1), write(1, 'y', 2));
  expect(told(history).map((line) => line.split(': ')[0])).toEqual(['CyclicCO']);
  expect(new Set(judged(history).anomalies[0]!.ops)).toEqual(new Set([9, 11, 13, 15]));
});

test('CyclicCF: two sessions that order two writes differently are causal, but not convergent', () => {
  const history = historyWith(...NOISE, write(0, 'x', 1), write(1, 'x', 2), read(0, 'x', 2), read(1, 'x', 1));
  expect(judged(history).valid).toBe(true);
  expect(judged(history, 'causal-memory').valid).toBe(true);
  expect(judged(history, 'causal-convergence').counts).toMatchObject({ CyclicCF: 1 });
  expect(new Set(judged(history, 'causal-convergence').anomalies[0]!.ops)).toEqual(new Set([9, 11, 13, 15]));
});

test('CyclicHB: convergent, but the late write must have been applied before the one that wins', () => {
  const history = historyWith(
    ...NOISE,
    write(0, 'x', 2),
    read(0, 'z', null),
    write(1, 'z', 1),
    write(1, 'x', 1),
    write(1, 'y', 1),
    read(0, 'y', 1),
    read(0, 'x', 2),
  );
  expect(judged(history, 'causal-convergence').valid).toBe(true);
  expect(told(history, 'causal-memory')).toEqual([expect.stringMatching(/^WriteHBInitRead: |^CyclicHB: /)]);
  expect(check(pram(), history).valid).toBe(false);
});

test('PRAM: a session that sees the writes of another out of order', () => {
  const history = historyWith(...NOISE, write(0, 'x', 1), write(0, 'x', 2), read(1, 'x', 2), read(1, 'x', 1));
  const verdict = check(pram(), history);
  expect(verdict.valid).toBe(false);
  expect(new Set(verdict.anomalies[0]!.ops)).toEqual(new Set([9, 11, 13, 15]));
  const elsewhere = historyWith(
    ...NOISE,
    write(0, 'x', 1),
    read(1, 'x', 1),
    write(1, 'y', 2),
    read(2, 'y', 2),
    read(2, 'x', null),
  );
  expect(check(pram(), elsewhere).valid).toBe(true);
});

const guarantee = (history: History, name: SessionGuarantee): string[] =>
  blamed(history, check(sessionGuarantees([name]), history));

test('read-your-writes: a session that misses its own write', () => {
  const history = historyWith(...NOISE, write(0, 'x', 1), write(0, 'x', 2), read(0, 'x', 1));
  expect(guarantee(history, 'read-your-writes')).toEqual(['read-your-writes: 0 write, 0 write, 0 read']);
  for (const other of ['monotonic-reads', 'monotonic-writes', 'writes-follow-reads'] as const) {
    expect(guarantee(history, other)).toEqual([]);
  }
});

test('monotonic-reads: a session that goes back', () => {
  const history = historyWith(...NOISE, write(0, 'x', 1), read(1, 'x', 1), read(1, 'x', null));
  expect(guarantee(history, 'monotonic-reads')).toEqual(['monotonic-reads: 0 write, 1 read, 1 read']);
  expect(check(sessionGuarantees(), history).counts).toMatchObject({ 'monotonic-reads': 1 });
});

test('monotonic-reads: of two writes a session takes each for the later one', () => {
  const history = historyWith(
    ...NOISE,
    write(0, 'x', 1),
    write(2, 'x', 2),
    read(1, 'x', 1),
    read(1, 'x', 2),
    read(1, 'x', 1),
  );
  expect(guarantee(history, 'monotonic-reads')).toEqual([
    'monotonic-reads: 0 write, 2 write, 1 read, 1 read, 1 read',
  ]);
});

test('monotonic-writes: a session that sees the second write of another and not the first', () => {
  const history = historyWith(
    ...NOISE,
    write(0, 'x', 1),
    write(0, 'y', 2),
    read(1, 'y', 2),
    read(1, 'x', null),
  );
  expect(guarantee(history, 'monotonic-writes')).toEqual([
    'monotonic-writes: 0 write, 0 write, 1 read, 1 read',
  ]);
  expect(guarantee(history, 'monotonic-reads')).toEqual([]);
});

test('writes-follow-reads: a session that sees a reply and not what it replied to', () => {
  const history = historyWith(
    ...NOISE,
    write(0, 'x', 1),
    read(1, 'x', 1),
    write(1, 'y', 2),
    read(2, 'y', 2),
    read(2, 'x', null),
  );
  const found = check(sessionGuarantees(), history);
  expect(blamed(history, found)).toEqual(['writes-follow-reads: 0 write, 1 read, 2 read, 2 read']);
});

test('what a process does after an operation of unknown outcome is another session', () => {
  const history = historyWith(
    write(0, 'x', 1, { outcome: 'info' }),
    read(1, 'x', 1),
    read(0, 'x', null),
    read(0, 'x', 1),
  );
  expect(judged(history).valid).toBe(true);
});

test('a history whose reads saw nothing is vacuous', () => {
  expect(judged(historyWith(write(0, 'x', 1), read(1, 'x', null))).vacuous).toEqual([
    'no read ever saw a written value',
  ]);
});

test('values that are not unique, and clocks too large for the budget, give unknown with the reason', () => {
  expect(judged(historyWith(write(0, 'x', 1), write(1, 'x', 1))).reason).toContain('was written twice');
  expect(judged(historyWith({ process: 0, f: 'write', key: 'x' })).reason).toContain('writes null');
  const history = historyWith(
    ...Array.from({ length: 60 }, (_, i) => [
      write(2 * i, `k${i}`, i + 1),
      read(2 * i + 1, `k${i}`, i + 1),
    ]).flat(),
  );
  const verdict = causal().check(history, { budget: { steps: 1e6, bytes: 1000 } });
  expect(verdict).toMatchObject({
    valid: 'unknown',
    reason: expect.stringContaining('clocks of 120 sessions'),
  });
});

test('sessions that disagree on the order of two writes violate a session guarantee, but not CC, CM or PRAM', () => {
  const writes = [write(0, 'x', 1), write(1, 'x', 2)];
  const observer = [read(2, 'x', 2), read(2, 'x', 1)];
  const observers = historyWith(...writes, ...observer, read(3, 'x', 1), read(3, 'x', 2));
  const writers = historyWith(...writes, read(0, 'x', 2), read(1, 'x', 1));
  const mixed = historyWith(...writes, ...observer, read(0, 'x', 2));
  const kinds = (history: History) => check(sessionGuarantees(), history).anomalies.map(({ kind }) => kind);
  expect([kinds(observers), kinds(writers), kinds(mixed).length]).toEqual([
    ['monotonic-reads'],
    ['read-your-writes'],
    1,
  ]);
  for (const history of [observers, writers, mixed])
    for (const checker of [causal(), causal({ level: 'causal-memory' }), pram()])
      expect(check(checker, history).valid).toBe(true);
});

test('only writes-follow-reads makes other sessions order a write after what its session had read', () => {
  const history = historyWith(
    write(0, 'x', 1),
    read(1, 'x', 1),
    write(1, 'x', 2),
    read(2, 'x', 2),
    read(2, 'x', 1),
  );
  expect(check(sessionGuarantees(), history).anomalies.map(({ kind }) => kind)).toEqual([
    'writes-follow-reads',
  ]);
});
