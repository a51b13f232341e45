import { expect, test } from 'vitest';
import { DiskFaultLog } from '../../../src/core/ledger/disk-fault-log.ts';

test('a disk fault explains the end of servers that ran during it, and of the next, but of no later ones', () => {
  const troubles = new DiskFaultLog(() => 0);
  const FULL = 'its disk was full (disk/enospc)';
  troubles.start('n1');
  expect(troubles.of('n1').error?.text).toBeUndefined();
  troubles.inject({ kind: 'disk/enospc', node: 'n1' });
  expect([troubles.of('n1').error?.text, troubles.of('n2').error?.text]).toEqual([FULL, undefined]);
  troubles.start('n1');
  expect(troubles.of('n1').error?.text).toBe(FULL);
  troubles.inject({ kind: 'disk/heal', node: 'n1' });
  expect(troubles.of('n1').error?.text).toBe(FULL);
  // What was written to a full disk may fail at the next sync.
  troubles.start('n1');
  expect(troubles.of('n1').error?.text).toBe(FULL);
  troubles.start('n1');
  expect(troubles.of('n1').error?.text).toBeUndefined();
});

test('bits that were flipped stay so', () => {
  const troubles = new DiskFaultLog(() => 0);
  troubles.inject({ kind: 'disk/bit-flip', node: 'n1', file: '' });
  troubles.healAll();
  troubles.start('n1');
  troubles.start('n1');
  expect(troubles.of('n1').damage).toBe('bits on its disk were flipped (disk/bit-flip)');
});

test('the age of a disk error counts from the last failed call if the world sees calls, and otherwise from the repair', () => {
  let now = 10;
  const log = new DiskFaultLog(() => now);
  log.inject({ kind: 'disk/eio', node: 'n1', probability: 1 });
  const ages = () =>
    [undefined, 12, null].map(
      (ioErrorAt) => log.of('n1', ioErrorAt === undefined ? {} : { ioErrorAt }).error?.age,
    );
  now = 20;
  expect(ages()).toEqual([0, 8, null]);
  log.healAll();
  now = 50;
  expect(ages()).toEqual([30, 38, null]);
});
