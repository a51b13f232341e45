import { expect, test } from 'vitest';
import { DiskFaultLog } from '../../../src/core/ledger/disk-fault-log.ts';

test('a disk fault explains the end of servers that ran during it, and of the next, but of no later ones', () => {
  const troubles = new DiskFaultLog();
  const FULL = 'its disk was full (disk/enospc)';
  troubles.start('n1');
  expect(troubles.of('n1')).toBeUndefined();
  troubles.inject({ kind: 'disk/enospc', node: 'n1' });
  expect([troubles.of('n1'), troubles.of('n2')]).toEqual([FULL, undefined]);
  troubles.start('n1');
  expect(troubles.of('n1')).toBe(FULL);
  troubles.inject({ kind: 'disk/heal', node: 'n1' });
  expect(troubles.of('n1')).toBe(FULL);
  // What was written to a full disk may fail at the next sync.
  troubles.start('n1');
  expect(troubles.of('n1')).toBe(FULL);
  troubles.start('n1');
  expect(troubles.of('n1')).toBeUndefined();
});

test('bits that were flipped stay so', () => {
  const troubles = new DiskFaultLog();
  troubles.inject({ kind: 'disk/bit-flip', node: 'n1', file: '' });
  troubles.healAll();
  troubles.start('n1');
  troubles.start('n1');
  expect(troubles.of('n1')).toBe('bits on its disk were flipped (disk/bit-flip)');
});
