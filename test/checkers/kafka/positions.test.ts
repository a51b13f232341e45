import { expect, test } from 'vitest';
import { kafka } from '../../../checkers/kafka/kafka.ts';
import { historyOf } from '../../../histories/builder.ts';
import { blamed, check, historyWith, type StoryOp } from '../story.ts';
import { assign, blame, poll, send, subscribe, txn } from './stories.ts';

const SENDS = [send(0, 'a', 0, 10), send(0, 'a', 1, 11), send(0, 'a', 2, 12)];
const ALL = poll(9, 'a', [0, 10], [1, 11], [2, 12]);
const GROUP = { consumerGroup: true };

const from = (offset: number, op: StoryOp): StoryOp => ({ ...op, argument: [['poll', { a: offset }]] });
const unknown = (op: StoryOp): StoryOp => ({ ...op, outcome: 'info', result: op.argument });
const aborted = (op: StoryOp): StoryOp => ({ ...op, f: 'abort' });
const commit = (process: number, offset: number): StoryOp => ({
  process,
  f: 'commit',
  result: { a: offset },
});

/** Makes each transaction indeterminate, and keeps its results, as Jepsen's client does. */
function blameWithResults(story: readonly StoryOp[]): string[] {
  const original = historyWith(...story);
  const events = Array.from({ length: original.length }, (_, i) => original.op(i));
  const history = historyOf(
    events.map((event) => (event.f === 'txn' && event.type === 'ok' ? { ...event, type: 'info' } : event)),
  );
  return blamed(history, check(kafka(), history));
}

test('a transaction of which one message is polled has committed, so its other messages must not be lost', () => {
  const both = txn(0, ['send', 'a', [0, 1]], ['send', 'b', [0, 2]]);
  const [first, later, second] = [poll(2, 'a', [0, 1]), send(1, 'b', 1, 3), poll(2, 'b', [1, 3])];
  const torn = ['lost-write: 0 txn, 2 poll, 2 poll'];
  expect(blameWithResults([both, later, first, second])).toEqual(torn);
  expect(blame([unknown(both), first, later, second])).toEqual(torn);
  // Without offsets, the message may follow a send that began before the commit was visible.
  expect(blame([unknown(both), later, first, second])).toEqual([]);
  expect(blameWithResults([both, later, second])).toEqual([]);
  expect(blame([unknown(both), first, later, poll(2, 'b', [0, 2], [1, 3])])).toEqual([]);
});

test('a message precedes the later messages of its transaction in the same log', () => {
  const both = txn(0, ['send', 'a', [0, 1]], ['send', 'a', [1, 2]]);
  const withoutOffsets = txn(0, ['send', 'a', [null, 1]], ['send', 'a', [null, 2]]);
  for (const sent of [unknown(both), withoutOffsets])
    expect(blame([sent, poll(2, 'a', [1, 2])])).toEqual(['lost-write: 0 txn, 2 poll']);
  // The second message may still come, so its loss could go unnoticed.
  const verdict = check(kafka(), historyWith(unknown(both), poll(2, 'a', [0, 1])));
  expect(verdict).toMatchObject({ valid: true, counts: { unseen: 1 }, vacuous: [expect.any(String)] });
});

test('a message is not lost if the only consumer seeks past it', () => {
  const both = txn(1, ['send', 'a', [1, 1]], ['send', 'a', [2, 2]]);
  for (const sent of [both, unknown(both)]) {
    const before = [send(0, 'a', 0, 3), sent, from(0, poll(2, 'a', [0, 3]))];
    expect(blame([...before, from(2, poll(2, 'a', [2, 2]))])).toEqual([]);
    expect(blame([...before, from(1, poll(2, 'a', [2, 2]))])).toContain('lost-write: 1 txn, 2 poll');
  }
  expect(blame([...SENDS, from(1, poll(2, 'a', [2, 12]))])).toContain('lost-write: 0 send, 2 poll');
});

test('the messages of an indeterminate transaction keep their order', () => {
  const both = unknown(txn(0, ['send', 'a', [0, 1]], ['send', 'a', [1, 2]]));
  expect(blame([both, poll(2, 'a', [0, 1], [1, 2])])).toEqual([]);
  expect(blame([both, poll(2, 'a', [0, 2], [1, 1])])).toEqual(['int-nonmonotonic-send: 0 txn']);
});

test('an indeterminate poll does not show that a message is in its log', () => {
  const perhaps = txn(1, ['poll', { a: [[0, 10]] }]);
  expect(blameWithResults([...SENDS, perhaps, poll(2, 'a', [1, 11], [2, 12])])).toEqual([
    'lost-write: 0 send, 2 poll',
  ]);
  expect(blameWithResults([...SENDS, perhaps, poll(2, 'a', [1, 11], [2, 12]), ALL])).toEqual([]);
});

test('an assign keeps the position in a log that it keeps', () => {
  const across = (logs: string[], last: StoryOp) =>
    blame([...SENDS, ALL, poll(1, 'a', [0, 10]), assign(1, ...logs), assign(1, 'a'), last]);
  expect(across(['a', 'b'], poll(1, 'a', [2, 12]))).toEqual(['poll-skip: 1 poll, 0 send, 1 poll']);
  expect(across(['a', 'b'], poll(1, 'a', [1, 11]))).toEqual([]);
  expect(across(['b'], poll(1, 'a', [2, 12]))).toEqual([]);
  expect(across(['a'], from(2, poll(1, 'a', [2, 12])))).toEqual([]);
});

test('a poll begins at the offset that it names', () => {
  const skipping = from(0, poll(1, 'a', [1, 11]));
  expect(blame([...SENDS, ALL, skipping])).toEqual(['lost-write: 0 send, 1 poll']);
  expect(blame([...SENDS, skipping, ALL])).toEqual(['poll-skip: 0 send, 1 poll']);
  expect(blame([...SENDS, ALL, from(2, poll(1, 'a', [1, 11]))])).toEqual(['nonmonotonic-poll: 1 poll']);
  expect(blame([...SENDS, ALL, from(1, poll(9, 'a', [1, 11]))])).toEqual([]);
  // An empty poll moves the consumer too.
  expect(blame([...SENDS, ALL, from(0, poll(9, 'a')), poll(9, 'a', [0, 10])])).toEqual([]);
});

test('the messages of an aborted transaction are never visible, even if the abort is indeterminate', () => {
  const abort = aborted(txn(0, ['send', 'a', [0, 10]]));
  for (const op of [abort, unknown(abort)])
    expect(blame([op, poll(1, 'a', [0, 10])])).toEqual(['aborted-read: 0 abort, 1 poll']);
  expect(blame([abort, send(0, 'a', 2, 11), poll(1, 'a', [2, 11])])).toEqual([]);
});

test("an abort undoes its poll's progress", () => {
  const before = [
    ...SENDS,
    ALL,
    poll(1, 'a', [0, 10]),
    aborted(txn(1, ['poll', { a: [[1, 11]] }], ['pause', 5])),
  ];
  expect(blame([...before, poll(1, 'a', [1, 11])])).toEqual([]);
  expect(blame([...before, poll(1, 'a', [2, 12])])).toEqual(['poll-skip: 1 poll, 0 send, 1 poll']);
});

test('a group resumes only after messages that a member has consumed', () => {
  const consume = txn(1, ['poll', { a: [[0, 10]] }]);
  const after = (op: StoryOp) =>
    blame([...SENDS, subscribe(1, 'a'), op, subscribe(2, 'a'), poll(2, 'a', [1, 11]), ALL], GROUP);
  expect(after(consume)).toEqual([]);
  expect(after(unknown(consume))).toEqual([]);
  expect(after(aborted(consume))).toEqual(['poll-skip: 0 send, 2 poll']);
  expect(after({ ...consume, outcome: 'fail' })).toEqual(['poll-skip: 0 send, 2 poll']);
});

test('a new member does not resume before the committed offset', () => {
  const [first, second] = [poll(1, 'a', [0, 10]), poll(1, 'a', [1, 11])];
  const [join, resume] = [subscribe(2, 'a'), poll(2, 'a', [1, 11])];
  const after = (...ops: StoryOp[]) =>
    blame([...SENDS, subscribe(1, 'a'), first, ...ops, resume, ALL], GROUP);
  expect(after(commit(1, 1), second, commit(1, 2), join)).toEqual([
    'lost-offset: 1 commit, 2 subscribe, 2 poll',
  ]);
  expect(after(txn(1, ['poll', { a: [[1, 11]] }]), join)).toEqual([
    'lost-offset: 1 txn, 2 subscribe, 2 poll',
  ]);
  expect(after(commit(1, 1), second, join, commit(1, 2))).toEqual([]);
  expect(after(commit(1, 1), second, unknown(commit(1, 2)), join)).toEqual([]);
  // An indeterminate commit may overwrite a later commit.
  const other = [subscribe(3, 'a'), poll(3, 'a', [1, 11]), commit(3, 2)];
  expect(after(unknown(commit(1, 1)), ...other, join)).toEqual([]);
});
