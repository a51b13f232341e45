import { expect, test } from 'vitest';
import { coveringRow } from '../../../src/run/campaign/general/covering-array.ts';

const values = (count: number) => Array.from({ length: count }, (_, i) => i);
const FACTORS: Record<string, number[]> = {
  a: values(5),
  b: values(7),
  c: values(4),
  d: values(4),
  e: values(3),
  f: values(3),
  g: values(2),
};

test.each(['one', 'two', 'three'])('48 rows of array %s pair every two values', (name) => {
  const rows = values(48).map((i) => coveringRow(name, FACTORS, 48 + i));
  const names = Object.keys(FACTORS);
  for (const [i, a] of names.entries())
    for (const b of names.slice(i + 1))
      expect(new Set(rows.map((row) => `${row[a]} ${row[b]}`)).size, `${a} ${b}`).toBe(
        FACTORS[a]!.length * FACTORS[b]!.length,
      );
});

test('a factor without values is left out', () => {
  expect(coveringRow('empty', { none: [], one: ['x'] }, 7)).toEqual({ one: 'x' });
});
