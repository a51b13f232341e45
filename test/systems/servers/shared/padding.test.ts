import { expect, test } from 'vitest';
import { paddedJson } from '../../../../src/systems/servers/shared/padding.ts';

test('padded values parse as before, are equal if the values are, and span the sizes up to the limit', () => {
  const values = Array.from({ length: 500 }, (_, i) => [i, `${i}`]);
  const texts = values.map((value) => paddedJson(value, 100_000));
  expect(texts.map((text) => JSON.parse(text))).toEqual(values);
  expect(values.map((value) => paddedJson(value, 100_000))).toEqual(texts);
  const sizes = texts.map((text) => text.indexOf('['));
  expect(Math.max(...sizes)).toBeLessThanOrEqual(100_000);
  expect(new Set(sizes.map((size) => String(size).length))).toEqual(new Set([1, 2, 3, 4, 5]));
});

test('without padding, a value is plain JSON', () => {
  expect(paddedJson([1, null])).toBe('[1,null]');
});
