// @module-tag slow
// @module-tag node-internals
import { constants } from 'node:fs';
import { expect, test } from 'vitest';
import { find } from '../../../../src/worlds/node/files/lookup.ts';
import { rename, unlink } from '../../../../src/worlds/node/files/names.ts';
import { open } from '../../../../src/worlds/node/files/open-file.ts';
import { machine } from './machine.ts';

test('a file that was deleted lives on for those who have it open', () => {
  const { files, read, write } = machine();
  write('/file', 'old');
  const file = open(files, '/file', constants.O_RDWR, 0);
  unlink(files, '/file');
  write('/file', 'new');
  file.write(Buffer.from('OLD'), 0);
  const out = Buffer.alloc(3);
  file.read(out, 0);
  expect([out.toString(), read('/file')]).toEqual(['OLD', 'new']);
});

test('a file that several processes have open is closed with its last descriptor', () => {
  const { files } = machine();
  const file = open(files, '/file', constants.O_CREAT, 0o644).share();
  let closed = 0;
  Object.assign(file.inode.data!, { close: () => closed++ });
  file.close();
  expect(closed).toBe(0);
  file.close();
  expect(closed).toBe(1);
});

test('a write far beyond the end of a file costs only what it writes', () => {
  const { files, read, write } = machine();
  write('/sparse', 'a');
  const inode = find(files.root, '/sparse');
  files.write(inode, Buffer.from('b'), 2 ** 45);
  const out = Buffer.alloc(2, 1);
  expect(inode.data!.read(out, 2 ** 45 - 1)).toBe(2);
  expect(out).toEqual(Buffer.from('\0b'));
  files.resize(inode, 3);
  expect(read('/sparse')).toBe('a\0\0');
});

test('watchers hear of names that come and go, and of what changes', () => {
  const { append, files, write } = machine();
  write('/file', 'a');
  const heard: unknown[] = [];
  const stops = [
    files.watchers.watch(files.root, (event, name) => heard.push(['in /', event, name])),
    files.watchers.watch(find(files.root, '/file'), (event, name) => heard.push(['file', event, name])),
  ];
  append('/file', 'b');
  rename(files, '/file', '/other');
  unlink(files, '/other');
  for (const stop of stops) stop();
  write('/file', 'a');
  expect(heard).toEqual([
    ['file', 'change', null],
    ['in /', 'change', 'file'],
    ['in /', 'rename', 'file'],
    ['in /', 'rename', 'other'],
    ['file', 'rename', null],
    ['file', 'change', null],
    ['file', 'rename', null],
    ['file', 'rename', null],
    ['in /', 'rename', 'other'],
  ]);
});
