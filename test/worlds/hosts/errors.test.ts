// @module-tag slow
import { expect, test } from 'vitest';
import { reasonOf } from '../../../src/core/function-test/tools/errors.ts';

test('why an operation failed is told by a name or a sentence, never by a number alone', () => {
  const refused = Object.assign(new Error('connect'), { code: 'ECONNREFUSED' });
  expect(reasonOf(new TypeError('fetch failed', { cause: refused }))).toBe('ECONNREFUSED');
  expect(reasonOf(new DOMException('took too long', 'TimeoutError'))).toBe('took too long');
  expect(reasonOf(Object.assign(new Error('4 DEADLINE_EXCEEDED'), { code: 4 }))).toBe('4 DEADLINE_EXCEEDED');
});
