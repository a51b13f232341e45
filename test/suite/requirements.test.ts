// @module-tag slow
import { expect, test } from 'vitest';
import { program } from './requirements.ts';

test('programs are found by name and by pattern', () => {
  const names = ['sh', '/bi*/sh', 'no-such-program', '/no/*/such'];
  expect(names.map((name) => program(name).isMet())).toEqual([true, true, false, false]);
});
