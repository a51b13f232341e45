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
  Revised,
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
const PUTS = [put(2), put(3), put(4)];

test.each<[string, StoryOp[], string[]]>([
  ['all events in order', [open(2), poll(events(2)), poll(events(3, 4), { progress: 4 })], []],
  ['a watch that lags', [open(2), poll(events(2), { progress: 2 })], []],
  ['a watch from now', [open(null), poll(events(4))], []],
  ['a watch from now that began before it was confirmed', [open(null), poll(events(3, 4))], []],
  ['a watch of another key', [open(2, 'other'), poll({ progress: 4 })], []],
  ['a compacted watch', [open(2), poll({ watch: 0, compacted: 4 }, { progress: 4 })], []],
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
  for (const seed of seeds(20))
    for (const checker of [watch(), revisions()])
      expect(check(checker, referenceHistory('watch', seed, (seed % 3) / 10))).toMatchObject({
        valid: true,
        vacuous: [],
      });
});

/** The definition: each watch delivers a prefix of the true changes from its start, which has reached every notified revision. */
function isPrefixOf(log: readonly WatchEvent[], history: History): boolean {
  const succeeded = operationsOf(history).filter(({ outcome }) => outcome === 'ok');
  const of = (f: string): Operation[] => succeeded.filter((op) => op.f === f);
  return of('watch').every(({ argument, result }) => {
    const { stream, watches } = argument as WatchRequest;
    const polls = of('poll').filter((op) => (op.argument as PollRequest).stream === stream);
    return watches.every(({ from, key }, i) => {
      const start = from ?? (result as WatchResult).created[i]! + 1;
      const due = log.filter(([r, k]) => r >= start && (key ?? k) === k);
      return polls
        .flatMap((op) => (op.result as PollResult).messages)
        .filter(({ watch }) => (watch ?? i) === i)
        .every((message) =>
          'events' in message
            ? message.events.every((event) => isDeepStrictEqual(event, due.shift()))
            : !('progress' in message) || (due[0]?.[0] ?? Number.POSITIVE_INFINITY) > message.progress,
        );
    });
  });
}

test('the watch checker agrees with the definition on histories with a damaged poll', () => {
  const verdicts: boolean[] = [];
  for (const seed of seeds(100)) {
    const [history, random] = [referenceHistory('watch', seed), randomOf(seed).fork('damage')];
    const succeeded = operationsOf(history).filter(({ outcome }) => outcome === 'ok');
    const log = succeeded
      .filter(({ f, result }) => f === 'put' || (f === 'delete' && (result as Revised).deleted))
      .map(
        ({ key, argument, result }): WatchEvent => [
          (result as Revised).revision,
          String(key),
          (argument as Revised | null)?.value ?? null,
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
