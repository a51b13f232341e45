// @module-tag slow
// @module-tag node-internals
import { expect, test } from 'vitest';
import { HEALTHY_DISK } from '../../../../src/core/faults/disk.ts';
import { SECOND } from '../../../../src/core/world/nanos.ts';
import { find } from '../../../../src/worlds/node/files/lookup.ts';
import { machine } from './machine.ts';

test('a full disk takes no bytes that need a new block', () => {
  const { append, files, read } = machine();
  append('/log', '');
  files.policy = { ...HEALTHY_DISK, full: true };
  expect(() => append('/log', 'a')).toThrow('ENOSPC');
  expect(read('/log')).toBe('');
  files.policy = HEALTHY_DISK;
  append('/log', 'a');
  expect(read('/log')).toBe('a');
});

test('writes and syncs fail as often as the policy says; what a failed sync covered stays unsafe', () => {
  const { append, files, read } = machine();
  append('/log', 'a');
  files.policy = { ...HEALTHY_DISK, eio: 1 };
  expect(() => append('/log', 'b')).toThrow('EIO');
  const sync = files.beginSync(find(files.root, '/log'));
  expect(sync.fails).toBe(true);
  expect(files.finishSync(sync)).toBe(true);
  files.losePower('lost');
  expect(read('/log')).toBe(null);
});

test('a slow disk takes its time for each sync', () => {
  const { append, clock, files } = machine();
  append('/log', 'a');
  files.policy = { ...HEALTHY_DISK, slow: SECOND };
  expect(files.beginSync(find(files.root, '/log')).done).toBeGreaterThan(clock.now + SECOND);
});

test('a flipped bit is one of safe bytes in a file with that name', () => {
  const { append, files, read, sync, write } = machine();
  write('/data.log', 'aaaa');
  write('/other', 'aaaa');
  sync('/data.log');
  append('/data.log', 'bbbb');
  expect(files.flipBit('nothing')).toBe(null);
  const flipped = files.flipBit('data')!;
  expect(flipped.file).toBe('/data.log');
  expect(flipped.at).toBeLessThan(4);
  const text = read('/data.log')!;
  expect(text.slice(4)).toBe('bbbb');
  expect([...text.slice(0, 4)].filter((c) => c !== 'a')).toHaveLength(1);
  expect(read('/other')).toBe('aaaa');
});
