import { expect, test } from 'vitest';
import type { Disk, FileEvent } from '../../../../src/core/protocols/disk.ts';
import { readsData } from '../../../../src/core/protocols/files/data-files.ts';
import { stateOf } from '../../../../src/core/protocols/files/file-content.ts';
import { shapeOf } from '../../../../src/core/protocols/files/file-names.ts';

test.each([
  ['book.json', 'book.json'],
  ['db.sqlite3', 'db.sqlite3'],
  ['db/userProfiles.json', 'db/userProfiles.json'],
  ['orders/17/draft-x8Kq2.json', 'orders/#/draft-#.json'],
  ['failures.abcdefab-abcd-4bcd-abcd-abcdefabcdef', 'failures.#'],
  ['V1StGXR8_Z5jdHi6B-myT.png', '#.png'],
  ['x-9StGXR8_Z5jdHi6B.png', '#.png'],
  ['/tmp/tmpabcdefgh', '/tmp/tmp#'],
  ['/tmp/phpAbcdef', '/tmp/php#'],
  ['objects/ab/abcdef12', 'objects/#/#'],
  ['shard12.db', 'shard#.db'],
])('the shape of %s is %s', (name, shape) => {
  expect(shapeOf(name)).toBe(shape);
});

/** A disk on which the run has changed `/app/cache` and its entries. */
const PATHS = [
  '/',
  '/app/',
  '/app/views/',
  '/app/views/a.html',
  '/app/seed.json',
  '/app/package.json',
  '/app/cache/',
  '/app/cache/a',
  '/app/cache/a.php',
];
const disk: Disk = {
  entry(path) {
    const found = PATHS.find((listed) => listed === path || listed === `${path}/`);
    if (found === undefined) return undefined;
    return {
      type: found.endsWith('/') ? 'directory' : 'file',
      size: 0,
      isChanged: path.startsWith('/app/cache'),
    };
  },
  read: () => Buffer.alloc(0),
  list: () => [],
};

test.each([
  ['read', '/app/cache/a', true],
  ['stat', '/app/cache/missing/deeper', true],
  ['stat', '/app/missing', true],
  ['read', '/app/seed.json', true],
  ['list', '/app/cache', true],
  ['stat', '/app/cache', false],
  ['read', '/app/cache/a.php', false],
  ['read', '/app/package.json', false],
  ['read', '/app/views/a.html', false],
  ['stat', '/app/views/missing.html', false],
  ['stat', '/app/node_modules/missing', false],
  ['stat', '/missing', false],
  ['read', '/etc/hosts', false],
])('whether %s %s reads data: %s', (kind, path, expected) => {
  expect(readsData({ kind, path, disk } as FileEvent, '/app')).toBe(expected);
});

test.each([
  ['{"n": 1}', { n: 1 }],
  ['{"n": 1', '{"n": 1'],
  ['{"id": 12345678901234567891}', '{"id": 12345678901234567891}'],
  ['', ''],
  ['a\0b', { size: 3, hash: expect.stringMatching(/^[\da-f]{32}$/) }],
])('the content %j is read as %j', (text, expected) => {
  const entry = { type: 'file', size: text.length, isChanged: true } as const;
  expect(stateOf({ ...disk, read: () => Buffer.from(text) }, '/a', entry).content).toEqual(expected);
});
