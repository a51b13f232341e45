// @module-tag randomized
import { isDeepStrictEqual } from 'node:util';
import { expect, test } from 'vitest';
import { type Operation, operationsOf } from '../../../checkers/history/operations.ts';
import { revisions } from '../../../checkers/watches/revisions.ts';
import { watch } from '../../../checkers/watches/watch.ts';
import type { History } from '../../../histories/history.ts';
import type {
  PollRequest,
  PollResult,
  RevisionedResult,
  WatchEvent,
  WatchMessage,
  WatchRequest,
  WatchResult,
} from '../../../histories/watch-operations.ts';
import { randomOf } from '../../../src/core/world/random.ts';
import { seeds } from '../../effort.ts';
import { edited } from '../plants/plant.ts';
import { check, historyWith, type StoryOp } from '../story.ts';
import { referenceHistory } from './reference-store.ts';

const put = (revision: number, more: Partial<StoryOp> = {}): StoryOp => ({
  ...{ process: 0, f: 'put', key: 'k', argument: { value: 10 * revision }, result: { revision }, ...more },
});
const remove = (revision: number, more: Partial<StoryOp> = {}): StoryOp => ({
  ...{ process: 0, f: 'delete', key: 'k', result: { revision, deleted: true }, ...more },
});
const get = (revision: number, value: unknown, at: number | null = null): StoryOp => ({
  ...{ process: 2, f: 'get', key: 'k', argument: at, result: { revision, value } },
});
const open = (from: number | null, key: string | null = null): StoryOp => ({
  ...{ process: 1, f: 'watch', argument: { stream: 1, watches: [{ from, key }] }, result: { created: [3] } },
});
const poll = (...messages: WatchMessage[]): StoryOp => ({
  process: 1,
  f: 'poll',
  argument: { stream: 1 },
  result: { messages },
});
const events = (...all: number[]): WatchMessage => ({ watch: 0, events: all.map((r) => [r, 'k', 10 * r]) });
const batch = (revision: number, more: Partial<StoryOp> = {}): StoryOp => ({
  ...{
    process: 0,
    f: 'batch',
    argument: {
      writes: [
        ['a', 1],
        ['b', 2],
      ],
    },
  },
  ...{ result: { revision, succeeded: true, deleted: [] }, ...more },
});
const guarded = (modified: number, succeeded: boolean): StoryOp =>
  batch(5, {
    argument: { guard: ['k', modified], writes: [['a', 1]] },
    result: { revision: succeeded ? 5 : 4, succeeded, deleted: [] },
  });
const scan = (limit: number, count: number, ...entries: unknown[]): StoryOp => ({
  ...{ process: 2, f: 'scan', argument: { at: null, limit }, result: { revision: 5, count, entries } },
});
const compact = (argument: number, more: Partial<StoryOp> = {}): StoryOp => ({
  process: 3,
  f: 'compact',
  argument,
  ...more,
});
const rejected = (at: number, error: string): StoryOp => ({ ...get(0, null, at), outcome: 'fail', error });
const message = (...events: WatchEvent[]): WatchMessage => ({ watch: 0, events });
const openWith = (request: object, result: object = {}): StoryOp => ({
  ...open(4),
  argument: { stream: 1, watches: [{ from: 4, key: null }], ...request },
  result: { created: [4], ...result },
});
const nemesis = (f: string, argument: object, from?: number): StoryOp => ({
  process: 'nemesis',
  f,
  argument,
  ...(from && { from }),
});
/** A poll without messages, a minute after the writes. */
const silence = (request: object = {}, from = 60_000): StoryOp => ({
  ...poll(),
  argument: { stream: 1, ...request },
  from,
});
const onN1 = (op: StoryOp): StoryOp => ({ ...op, node: 'n1' });
const [A, B]: [WatchEvent, WatchEvent] = [
  [5, 'a', 1],
  [5, 'b', 2],
];
const PUTS = [put(2), put(3), put(4)];

test.each<[string, StoryOp[], string[]]>([
  ['all events in order', [open(2), poll(events(2)), poll(events(3, 4), { progress: 4 })], []],
  ['a watch that lags', [open(2), poll(events(2), { progress: 2 })], []],
  ['a watch from now', [open(null), poll(events(4))], []],
  ['a watch from now that began before it was confirmed', [open(null), poll(events(3, 4))], []],
  ['a watch of another key', [open(2, 'other'), poll({ progress: 4 })], []],
  ['a compacted watch', [compact(4), open(2), poll({ watch: 0, compacted: 4 }, { progress: 4 })], []],
  [
    'a compaction by the nemesis',
    [nemesis('maintenance/run', { operation: 'compact' }), open(2), poll({ watch: 0, compacted: 4 })],
    [],
  ],
  ['an automatic compaction', [openWith({}, { autoCompaction: true }), poll({ watch: 0, compacted: 5 })], []],
  ['a compaction that nobody requested', [open(2), poll({ watch: 0, compacted: 4 })], ['wrong-compaction']],
  [
    'a compaction of another revision',
    [compact(3), open(2), poll({ watch: 0, compacted: 4 })],
    ['wrong-compaction'],
  ],
  [
    'a compaction of delivered revisions',
    [compact(4), open(2), poll(events(2, 3), { watch: 0, compacted: 4 })],
    ['wrong-compaction'],
  ],
  ['progress before a future start', [open(9), poll({ progress: 4 }, { progress: 4 })], []],
  [
    'progress behind progress',
    [open(2, 'other'), poll({ progress: 4 }, { progress: 2 })],
    ['progress-order'],
  ],
  ['progress behind an event', [open(2), poll(events(2, 3)), poll({ progress: 2 })], ['progress-order']],
  ['a whole revision', [batch(5), open(5), poll(message(B, A))], []],
  ['one key of a revision', [batch(5), open(5, 'b'), poll(message(B), { progress: 5 })], []],
  ['a revision in two messages', [batch(5), open(5), poll(message(A), message(B))], ['watch-split']],
  [
    'half of an indeterminate batch',
    [batch(5, { outcome: 'info' }), open(5), poll(message(A))],
    ['watch-split'],
  ],
  ['a key twice in a revision', [batch(5), open(5), poll(message(A, B, A))], ['watch-order']],
  ['an event before its write began', [open(5), poll(events(5)), put(5)], ['unexpected']],
  ['a previous value', [openWith({ previous: true }), poll(message([4, 'k', 40, false, [3, 30]]))], []],
  ['a wrong previous value', [open(4), poll(message([4, 'k', 40, false, [2, 20]]))], ['wrong-previous']],
  ['an update as a creation', [open(4), poll(message([4, 'k', 40, true]))], ['wrong-previous']],
  ['a creation as an update', [open(2), poll(message([2, 'k', 20, false]))], ['wrong-previous']],
  [
    'a missing previous value',
    [openWith({ previous: true }), poll(message([4, 'k', 40, false]))],
    ['wrong-previous'],
  ],
  [
    'a compacted previous value',
    [compact(4), openWith({ previous: true }), poll(message([4, 'k', 40, false]))],
    [],
  ],
  ['a stall', [open(2), poll(events(2)), silence(), silence({}, 70_000)], ['watch-stalled']],
  ['a silent watch that owes nothing', [open(2), poll(events(2, 3, 4)), silence()], []],
  [
    'a silent watch with a slow client',
    [openWith({ slow: true }), silence(), silence({ drain: true }, 61_000)],
    [],
  ],
  [
    'a stall after draining',
    [openWith({ slow: true }), silence({ drain: true }), silence({}, 71_000)],
    ['watch-stalled'],
  ],
  ['a closed stream', [open(2), { ...silence(), result: { messages: [], closed: true } }], []],
  ['a paused node', [onN1(open(2)), nemesis('process/pause', { node: 'n1' }), silence()], []],
  [
    'a stall long after a pause',
    [onN1(open(2)), nemesis('process/pause', { node: 'n1' }), nemesis('heal', {}), silence()],
    ['watch-stalled'],
  ],
  [
    'a stream whose node was killed',
    [onN1(open(2)), nemesis('process/kill', { node: 'n1' }), nemesis('heal', {}), silence()],
    [],
  ],
  [
    'a node that may lack the change',
    [onN1(open(2)), nemesis('process/kill', { node: 'n2' }), silence()],
    [],
  ],
  [
    'a stall on a node that has the change',
    [onN1(open(2)), nemesis('process/kill', { node: 'n2' }), onN1(get(4, 40)), silence()],
    ['watch-stalled'],
  ],
  [
    'a connection that may be half open',
    [open(2), nemesis('network/cut', {}), nemesis('heal', {}), silence()],
    [],
  ],
  [
    'a stall after a partition',
    [open(2), nemesis('network/cut', {}), nemesis('heal', {}), silence({ progress: true }, 1_000), silence()],
    ['watch-stalled'],
  ],
  ['a write with an unknown outcome', [put(5, { outcome: 'info' }), open(4), poll(events(4, 5))], []],
  ['a skipped event', [open(2), poll(events(2, 4))], ['watch-gap']],
  ['a late start', [open(2), poll(events(3))], ['watch-gap']],
  ['a skipped deletion', [remove(5), put(6), open(4), poll(events(4, 6))], ['watch-gap']],
  ['a repeated event', [open(2), poll(events(2, 3)), poll(events(3))], ['watch-order']],
  ['an event before the start', [open(3), poll(events(2))], ['watch-order']],
  ['a notification before its events', [open(2), poll(events(2), { progress: 3 })], ['early-progress']],
  ['an event of a failed write', [put(5, { outcome: 'fail' }), open(5), poll(events(5))], ['unexpected']],
  ['an event of another key', [open(2, 'other'), poll(events(2))], ['unexpected']],
])('watch: %s', (_, story, kinds) => {
  expect(check(watch(), historyWith(...PUTS, ...story)).anomalies.map(({ kind }) => kind)).toEqual(kinds);
});

test.each<[string, StoryOp[], string[]]>([
  ['current and past reads', [get(4, 40), get(4, 20, 2), get(4, null, 1)], []],
  [
    'concurrent writes in either order',
    [put(6, { from: 100, to: 105 }), put(5, { process: 3, from: 101, to: 120 })],
    [],
  ],
  ['a deletion with an unknown outcome', [remove(5, { outcome: 'info' }), get(5, null)], []],
  ['a batch', [batch(5), scan(2, 3, ['a', 1, 5, 1], ['b', 2, 5, 1])], []],
  ['guards', [guarded(3, false), guarded(4, true)], []],
  ['a guard that should have failed', [guarded(3, true)], ['wrong-version']],
  ['a guard that should have held', [guarded(4, false)], ['wrong-version']],
  ['half of a batch', [batch(5), scan(9, 2, ['a', 1, 5, 1], ['k', 40, 4, 3])], ['wrong-version']],
  ['a wrong count', [batch(5), scan(1, 2, ['a', 1, 5, 1])], ['wrong-version']],
  ['an ignored limit', [batch(5), scan(1, 3, ['a', 1, 5, 1], ['b', 2, 5, 1])], ['wrong-version']],
  [
    'a wrong version number',
    [{ ...get(4, 40), result: { revision: 4, value: 40, modified: 4, version: 2 } }],
    ['wrong-version'],
  ],
  ['a deletion of an absent key', [remove(5), remove(6)], ['wrong-version']],
  ['a write that is applied twice', [open(5), poll(message([5, 'k', 40]))], ['revision-conflict']],
  [
    'a read behind an event',
    [put(5, { outcome: 'info' }), open(5), poll(events(5)), get(4, 40)],
    ['revision-order'],
  ],
  ['a sparse revision', [put(6)], []],
  ['a skipped revision', [openWith({}, { consecutive: true }), put(6)], ['revision-gap']],
  [
    'a revision of an indeterminate write',
    [openWith({}, { consecutive: true }), put(5, { outcome: 'info' }), put(6)],
    [],
  ],
  [
    'justified errors',
    [compact(3, { outcome: 'info' }), rejected(2, 'compacted'), rejected(5, 'future-revision')],
    [],
  ],
  ['a past revision as future', [rejected(4, 'future-revision')], ['future-revision']],
  ['a read of a future revision', [get(4, 40, 5)], ['future-revision']],
  ['a kept revision as compacted', [compact(3), rejected(3, 'compacted')], ['wrong-compaction']],
  ['an error before its compaction', [rejected(2, 'compacted'), compact(3)], ['wrong-compaction']],
  ['a read of a compacted revision', [compact(3), get(4, 20, 2)], ['wrong-compaction']],
  ['a compaction that succeeds twice', [compact(3), compact(3)], ['wrong-compaction']],
  ['a stale read', [get(3, 30)], ['revision-order']],
  ['a reused revision', [remove(4)], ['revision-order', 'revision-conflict']],
  [
    'an event that contradicts a write',
    [open(4), poll({ watch: 0, events: [[4, 'k', 30]] })],
    ['revision-conflict'],
  ],
  [
    'a lost key after an earlier deletion with an unknown outcome',
    [remove(5, { outcome: 'info' }), put(5), get(5, null)],
    ['wrong-version'],
  ],
  ['an old value at a new revision', [get(4, 30)], ['wrong-version']],
  [
    'a deletion that misses the key',
    [remove(4, { result: { revision: 4, deleted: false } })],
    ['wrong-version'],
  ],
])('revisions: %s', (_, story, kinds) => {
  expect(check(revisions(), historyWith(...PUTS, ...story)).anomalies.map(({ kind }) => kind)).toEqual(kinds);
});

test('histories of a correct store pass, also when responses are lost', () => {
  for (const seed of seeds(24)) {
    const history = referenceHistory('watch', seed, { lost: (seed % 3) / 5, isFull: seed % 4 > 0 });
    for (const checker of [watch(), revisions()])
      expect(check(checker, history), `seed ${seed}`).toMatchObject({
        valid: true,
        anomalies: [],
        vacuous: [],
      });
  }
});

test('a last change that no watch delivered is a blind spot', () => {
  expect(check(watch(), historyWith(...PUTS, open(2), poll(events(2)))).vacuous).toEqual([
    'no watch delivered the last acknowledged change, so missing events could go unnoticed',
  ]);
});

test('the finale polls for long enough to prove a stall', () => {
  const history = referenceHistory('watch', 1, {
    bug: ({ f, value }, completion) =>
      f === 'poll' && (value as PollRequest).stream < 0
        ? { type: 'ok', value: { messages: [] } }
        : completion,
  });
  expect(check(watch(), history).counts['watch-stalled']).toBe(3);
});

test('any wrong number in the result of a read is a violation', () => {
  for (const seed of seeds(20)) {
    const [history, random] = [
      referenceHistory('watch', seed, { isFull: true }),
      randomOf(seed).fork('damage'),
    ];
    const { event, result } = random.pick(
      operationsOf(history).filter(({ f, outcome }) => outcome === 'ok' && (f === 'get' || f === 'scan')),
    );
    const { revision, ...state } = result as RevisionedResult;
    const text = JSON.stringify(state);
    const { index, 0: digits } = random.pick([...text.matchAll(/(?<!k)\b\d+/g)]);
    const value = {
      revision,
      ...JSON.parse(`${text.slice(0, index)}${Number(digits) + 1}${text.slice(index + digits.length)}`),
    };
    expect(check(revisions(), edited(history, new Map([[event, { value }]]))).valid, `seed ${seed}`).toBe(
      false,
    );
  }
});

/** The definition: each watch delivers a prefix of the true changes from its start, which has reached every notified revision, and never goes back. */
function isPrefixOf(log: readonly WatchEvent[], history: History): boolean {
  const succeeded = operationsOf(history).filter(({ outcome }) => outcome === 'ok');
  const of = (f: string): Operation[] => succeeded.filter((op) => op.f === f);
  return of('watch').every(({ argument, result }) => {
    const { stream, watches } = argument as WatchRequest;
    const polls = of('poll').filter((op) => (op.argument as PollRequest).stream === stream);
    return watches.every(({ from, key }, i) => {
      const start = from ?? (result as WatchResult).created[i]! + 1;
      const due = log.filter(([r, k]) => r >= start && (key ?? k) === k);
      let reached = 0;
      const reaches = (revision: number): boolean => {
        reached = Math.max(reached, revision);
        return revision === reached;
      };
      return polls
        .flatMap((op) => (op.result as PollResult).messages)
        .filter(({ watch }) => (watch ?? i) === i)
        .every((message) =>
          'events' in message
            ? message.events.every(
                (event) => isDeepStrictEqual(event.slice(0, 3), due.shift()) && reaches(event[0]),
              )
            : !('progress' in message) ||
              ((due[0]?.[0] ?? Number.POSITIVE_INFINITY) > message.progress && reaches(message.progress)),
        );
    });
  });
}

test('the watch checker agrees with the definition on histories with a damaged poll', () => {
  const verdicts: boolean[] = [];
  for (const seed of seeds(60)) {
    const [history, random] = [referenceHistory('watch', seed), randomOf(seed).fork('damage')];
    const succeeded = operationsOf(history).filter(({ outcome }) => outcome === 'ok');
    const log = succeeded
      .filter(({ f, result }) => f === 'put' || (f === 'delete' && (result as RevisionedResult).deleted))
      .map(
        ({ key, argument, result }): WatchEvent => [
          (result as RevisionedResult).revision,
          String(key),
          (argument as RevisionedResult | null)?.value ?? null,
        ],
      )
      .sort((a, b) => a[0] - b[0]);
    const victim = random.pick(
      succeeded.filter(({ f, result }) => f === 'poll' && (result as PollResult).messages.length > 0),
    );
    const { messages } = victim.result as PollResult;
    const damaged = random.pick([messages.slice(1), [...messages, messages[0]!], messages.toReversed()]);
    const wrong = edited(history, new Map([[victim.event, { value: { messages: damaged } }]]));
    verdicts.push(isPrefixOf(log, wrong));
    expect(check(watch(), wrong).valid, `seed ${seed}`).toBe(verdicts.at(-1));
  }
  expect(new Set(verdicts).size).toBe(2);
});
