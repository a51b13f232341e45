// @module-tag slow
import { expect, test } from 'vitest';
import { compareHashes, violationsOf } from '../../../../src/systems/servers/mongodb/integrity.ts';

const FIRST = { node: 'n1', hash: 'aa', before: 5n, after: 5n };

test('hashes are compared only at one oplog entry', () => {
  const other = { ...FIRST, node: 'n2', hash: 'bb' };
  expect(compareHashes([FIRST, { ...FIRST, node: 'n2' }])).toBe('equal');
  expect(compareHashes([FIRST, other])).toBe('different');
  expect(compareHashes([FIRST, { ...other, before: 4n, after: 4n }])).toBe('incomparable');
  expect(compareHashes([FIRST, { ...other, after: 6n }])).toBe('incomparable');
});

test('an unreachable member neither hides a violation nor passes', async () => {
  const unreachable = () => Promise.reject(new Error('ECONNREFUSED'));
  expect(await violationsOf([unreachable(), Promise.resolve('invalid')])).toBe('invalid');
  await expect(violationsOf([unreachable(), Promise.resolve(null)])).rejects.toThrow('ECONNREFUSED');
  expect(await violationsOf([Promise.resolve(null)])).toBeNull();
});
