import { expect, test } from 'vitest';
import { describeOp, formatValue } from '../../../checkers/history/describe.ts';
import { Phrase, phrase, sentences } from '../../../checkers/history/phrase.ts';
import { historyOf } from '../../../histories/builder.ts';

test('of a long list the first and the last elements are told, and how many there are', () => {
  const numbers = Array.from({ length: 1000 }, (_, i) => i + 1);
  expect(formatValue(numbers)).toBe('[1,2,3,4, ... 997,998,999,1000] (1000 elements)');
  expect(formatValue([1, 2, 3])).toBe('[1,2,3]');
});

test('a list of few long elements, and any other long value, is cut', () => {
  const text = 'x'.repeat(100);
  for (const value of [text, [text], { text }, Array.from({ length: 20 }, () => text)]) {
    expect(formatValue(value)).toHaveLength(80);
    expect(formatValue(value)).toMatch(/\.\.\.$/);
  }
});

test('a sentence that begins with an operation begins with a capital letter, and names of nodes stay', () => {
  const [read, add] = ['read()', 'add(1)'].map(
    (text, event) => new Phrase([{ event, by: "process 3's", text }]),
  );
  const { message, parts } = sentences(phrase`${read} saw ${add}. ${add} came later. ${'n1'} crashed.`);
  expect(message).toBe(
    "Process 3's read() saw process 3's add(1). Process 3's add(1) came later. n1 crashed.",
  );
  expect(parts).toEqual([
    { event: 0, by: "Process 3's", text: 'read()' },
    ' saw ',
    { event: 1, by: "process 3's", text: 'add(1)' },
    '. ',
    { event: 1, by: "Process 3's", text: 'add(1)' },
    ' came later. n1 crashed.',
  ]);
});

test('where indices stand for times, events are told and not nanoseconds', () => {
  const read = { process: 1, f: 'read', value: 2 };
  const timed = (last: number) =>
    historyOf([
      { ...read, time: 0, type: 'invoke' },
      { ...read, time: last, type: 'ok' },
    ]);
  expect(String(describeOp(timed(1), 0))).toContain('(events 0 to 1)');
  expect(String(describeOp(timed(5), 0))).toContain('(0 s to 5 ns)');
});

test('the time of an operation is given once, unless two operations differ only in their times', () => {
  const op = (text: string, time: string) => new Phrase([{ event: 0, by: "process 3's", text, time }]);
  const [add, early, late] = [op('add(1)', '1 s'), op('read()', '2 s'), op('read()', '3 s')];
  expect(sentences(phrase`${add}, ${early}, ${late}, ${add}, ${early}`).message).toBe(
    "Process 3's add(1) (1 s), process 3's read() (2 s), process 3's read() (3 s), process 3's add(1), process 3's read() (2 s)",
  );
});
