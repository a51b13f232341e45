// @module-tag node-internals
import { expect, test } from 'vitest';
import { MINUTE, SECOND } from '../../../../src/core/world/nanos.ts';
import { chmod } from '../../../../src/worlds/node/files/attributes.ts';
import { find } from '../../../../src/worlds/node/files/lookup.ts';
import { mkdir, rename, unlink } from '../../../../src/worlds/node/files/names.ts';
import { machine, there } from './machine.ts';

test('the kernel writes names after seconds and bytes after half a minute, so a new file may come back empty', () => {
  const after = (wait: number) => {
    const { clock, files, read, write } = machine();
    write('/new', 'text');
    clock.now += wait;
    files.losePower('lost');
    return read('/new');
  };
  expect(after(0)).toBe(null);
  expect(after(6 * SECOND)).toBe('');
  expect(after(MINUTE)).toBe('text');
});

test('a file renamed over another without a sync comes back empty on XFS, and as zeros on ext4', () => {
  const after = (kind: 'ext4' | 'xfs') => {
    const { files, read, sync, write } = machine(kind);
    write('/config', 'old');
    sync('/config');
    write('/config.tmp', 'new');
    rename(files, '/config.tmp', '/config');
    sync('/');
    files.losePower('lost');
    return read('/config');
  };
  expect(after('xfs')).toBe('');
  expect(after('ext4')).toBe('\0\0\0');
});

test('who listens hears what became of files, and what the power loss left of them', () => {
  const { files, events, sync, write } = machine('xfs');
  write('/config', 'old');
  write('/other', '');
  sync('/config');
  write('/config.tmp', 'new\n text');
  write('/image', '\0\x01\x02');
  rename(files, '/config.tmp', '/config');
  unlink(files, '/other');
  write('/late', 'x');
  sync('/image');
  sync('/');
  write('/later', 'x');
  files.losePower('lost');
  expect(events).toEqual([
    { what: 'disk', call: 'write', file: '/config', data: 'old' },
    { what: 'synced', tag: '/config' },
    { what: 'disk', call: 'write', file: '/config.tmp', data: 'new text' },
    { what: 'disk', call: 'write', file: '/image', data: '3 bytes' },
    { what: 'disk', call: 'rename', file: '/config.tmp', data: '/config' },
    { what: 'disk', call: 'remove', file: '/other' },
    { what: 'disk', call: 'write', file: '/late', data: 'x' },
    { what: 'synced', tag: '/image' },
    { what: 'synced', tag: '/' },
    { what: 'disk', call: 'write', file: '/later', data: 'x' },
    { what: 'lost', file: '/config', left: 'has 0 of 9 bytes' },
    { what: 'lost', file: '/late', left: 'has 0 of 1 bytes' },
    { what: 'lost', file: '/later', left: 'is gone' },
  ]);
});

test('a synced file whose rename was not synced has its old name again', () => {
  const { files, read, sync, write } = machine();
  write('/state', 'old');
  sync('/state');
  write('/state.tmp', 'new');
  sync('/state.tmp');
  rename(files, '/state.tmp', '/state');
  files.losePower('lost');
  expect([read('/state'), read('/state.tmp')]).toEqual(['old', 'new']);
});

test('a file that was emptied to be written anew may stay empty when another is synced in between', () => {
  const { files, read, sync, write } = machine();
  write('/config', 'old');
  sync('/config');
  files.resize(find(files.root, '/config'), 0);
  files.write(find(files.root, '/config'), Buffer.from('new'), 0);
  write('/other', 'x');
  sync('/other');
  files.losePower('lost');
  expect(read('/config')).toBe('');
});

test('where only POSIX holds, each directory must be synced for its names, however long ago they were made', () => {
  const after = (...synced: string[]) => {
    const { clock, files, read, sync, write } = machine('posix');
    mkdir(files, '/data', 0o755);
    write('/data/file', 'text');
    for (const path of synced) sync(path);
    clock.now += MINUTE;
    files.losePower('lost');
    return there(files, '/data') === null ? 'no directory' : read('/data/file');
  };
  expect(after('/data/file')).toBe('no directory');
  expect(after('/data/file', '/')).toBe(null);
  expect(after('/data', '/')).toBe('');
  expect(after('/data/file', '/data', '/')).toBe('text');
});

test('a directory is never in two places, whichever of its folders was synced', () => {
  const { files, sync } = machine('posix');
  for (const path of ['/a', '/b', '/c', '/a/d']) mkdir(files, path, 0o755);
  files.syncAll();
  rename(files, '/a/d', '/b/d');
  rename(files, '/b/d', '/c/d');
  sync('/c');
  files.losePower('lost');
  const places = ['/a/d', '/b/d', '/c/d'].filter((path) => there(files, path) !== null);
  expect(places).toEqual(['/c/d']);
});

test('attributes and removals are undone with the rest', () => {
  const { files, read, write } = machine();
  write('/file', 'text');
  files.syncAll();
  chmod(files, find(files.root, '/file'), 0o600);
  unlink(files, '/file');
  files.losePower('lost');
  expect(read('/file')).toBe('text');
  expect(find(files.root, '/file').mode & 0o777).toBe(0o644);
});

test('a torn write reaches the disk up to the border of a sector', () => {
  const lengths = new Set<number>();
  for (let seed = 0; seed < 200; seed++) {
    const { append, files, read, write } = machine('ext4', seed);
    write('/log', 'a'.repeat(100));
    files.syncAll();
    append('/log', 'b'.repeat(3000));
    if (!files.losePower('torn').torn) continue;
    const text = read('/log')!;
    expect(text).toBe('a'.repeat(100) + 'b'.repeat(text.length - 100));
    lengths.add(text.length);
  }
  expect([...lengths].sort((a, b) => a - b)).toEqual([100, 512, 1024, 1536, 2048, 2560, 3072]);
});

test('a sync makes safe what was written before it began, and does not outlive a power loss', () => {
  const { append, files, read } = machine();
  append('/log', 'a');
  const first = files.beginSync(find(files.root, '/log'));
  append('/log', 'b');
  expect(files.finishSync(first)).toBe(true);
  const second = files.beginSync(find(files.root, '/log'));
  files.losePower('lost');
  expect(read('/log')).toBe('a');
  expect(files.finishSync(second)).toBe(false);
  expect(files.syncs).toBe(2);
});
