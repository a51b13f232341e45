import { inspect } from 'node:util';
import { expect, test } from 'vitest';
import { displayLines } from '../../histories/text/display-lines.ts';

/** As promises keep their details. */
const kept = (value: unknown) => inspect(value, { breakLength: Number.POSITIVE_INFINITY });

test('what is short stays on its line', () => {
  expect(displayLines(kept({ seat: 1, buyers: ['ann', 'bob'] }))).toEqual([
    "{ seat: 1, buyers: [ 'ann', 'bob' ] }",
  ]);
});

test('line breaks of a text are real ones, and other control characters are escaped', () => {
  expect(displayLines('Expected:\n\n1 !== 2\u001b[2J\n')).toEqual(['Expected:', '', '1 !== 2\\u001b[2J']);
});

test('a long object has a line for each entry, and a string in it one for each of its lines', () => {
  const page = 'one\ntwo';
  const shelves = [1, 2].map((shelf) => ({ shelf, books: `it's {full}, ${'very '.repeat(8)}` }));
  expect(displayLines(kept({ page, shelves, numbers: [1, 2, 3] }))).toEqual([
    '{',
    "  page: 'one\\n' +",
    "    'two',",
    '  shelves: [',
    `    { shelf: 1, books: "it's {full}, ${'very '.repeat(8)}" },`,
    `    { shelf: 2, books: "it's {full}, ${'very '.repeat(8)}" }`,
    '  ],',
    '  numbers: [ 1, 2, 3 ]',
    '}',
  ]);
});

test('brackets in a sentence break nothing', () => {
  const sentence = `expected [ a, b ] and not {${' much'.repeat(30)} }`;
  expect(displayLines(sentence)).toEqual([sentence]);
});
