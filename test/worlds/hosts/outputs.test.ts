// @module-tag slow
import { expect, test } from 'vitest';
import { Outputs } from '../../../src/core/function-test/run/outputs.ts';
import { SECOND } from '../../../src/core/world/nanos.ts';

test('lines that a program prints in pieces are told as it printed them, without empty ones', () => {
  const outputs = new Outputs();
  const pieces = ['Crash ', 'dump ', 'written\n', '\n', ' \n', 'done', '\n'];
  for (const [i, piece] of pieces.entries()) outputs.add('db', piece, i * SECOND);
  expect(outputs.lastLines()).toEqual({ db: ['0.000 s  Crash dump written', '5.000 s  done'] });
});

test('of a program that prints without end its last words are kept, and no more', () => {
  const outputs = new Outputs();
  for (let line = 0; line < 300_000; line++) outputs.add('loud', `line ${line}\n`, 0);
  expect(outputs.textOf('loud')).toHaveLength(1_000_000);
  expect(outputs.textOf('loud')).toMatch(/line 299999\n$/);
});
