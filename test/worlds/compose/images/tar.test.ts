import { Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { expect, test } from 'vitest';
import { readTar } from '../../../../src/worlds/compose/images/archives/tar.ts';
import { layerOf } from './packed.ts';

/** One entry with any type flag. Its content is in Latin-1. */
function entry(name: string, flag: string, text = '', size = text.length): Buffer {
  const header = layerOf({ name }).subarray(0, 512);
  header.write(size.toString(8).padStart(11, '0'), 124);
  header.write(`        ${flag}`, 148);
  const sum = header.reduce((total, byte) => total + byte, 0);
  header.write(`${sum.toString(8).padStart(6, '0')}\0 `, 148);
  return Buffer.concat([header, Buffer.from(text, 'latin1'), Buffer.alloc(-text.length & 511)]);
}

/** A pax header. Each record must be 6 to 95 bytes long. */
function pax(flag: 'x' | 'g', ...records: string[]): Buffer {
  return entry('pax', flag, records.map((record) => `${record.length + 4} ${record}\n`).join(''));
}

async function read(parts: Iterable<Buffer>, readsContent = true) {
  const entries = [];
  for await (const { content, ...rest } of readTar(Readable.from(parts)))
    entries.push({ ...rest, text: readsContent ? String(await buffer(content())) : '' });
  return entries;
}

test('pax records apply to the next entry or to all, and attributes keep their bytes', async () => {
  const capability = '\x01\0\0\x02\x80\n\xff\0';
  const records = [
    'uid=3000000',
    'mtime=1.5',
    'path=other',
    `SCHILY.xattr.security.capability=${capability}`,
  ];
  const entries = await read([
    pax('g', 'gid=3000001'),
    pax('x', ...records),
    entry('a', '0', 'A'),
    entry('b', '0'),
  ]);
  expect(entries).toMatchObject([
    { name: 'other', uid: 3000000, gid: 3000001, mtime: 1.5, text: 'A', at: 2560 },
    { name: 'b', uid: 0, gid: 3000001 },
  ]);
  expect(entries.map(({ attributes }) => [...attributes])).toEqual([
    [['security.capability', Buffer.from(capability, 'latin1')]],
    [],
  ]);
});

test("a link that records its target's size hides no entry", async () => {
  const entries = await read([entry('link', '1', '', 1024), entry('a', '0', 'A'), entry('b', '0', 'B')]);
  expect(entries.map(({ name, text }) => name + text)).toEqual(['link', 'aA', 'bB']);
});

test('data after the end of the archive is ignored', async () => {
  const parts = [layerOf({ name: 'a' }), layerOf({ name: 'b' }), Buffer.from('signature')];
  expect(await read(parts)).toMatchObject([{ name: 'a' }]);
});

const FILE = entry('a', '0', 'x'.repeat(2000));

test.each([
  ['a GNU sparse file', [entry('a', 'S')], 'a is a sparse file'],
  ['a pax sparse file', [pax('x', 'GNU.sparse.major=1'), FILE], 'a is a sparse file'],
  ['a truncated header', [FILE, FILE.subarray(0, 100)], 'it ends in the middle of an entry'],
  ['truncated content', [FILE.subarray(0, 1024)], 'it ends in the middle of an entry'],
  ['missing content', [FILE.subarray(0, 512)], 'it ends in the middle of an entry'],
  [
    'a wrong checksum',
    [FILE, Buffer.from(FILE).fill('b', 0, 1)],
    'it is not a tar archive, or it is damaged',
  ],
  ['a damaged pax record', [entry('pax', 'x', '-9 a=bcd\n'), FILE], 'one of its headers is damaged'],
  ['a huge pax header', [entry('pax', 'x', '', 2 ** 30)], 'is too long'],
])('an archive with %s is rejected', async (_, parts, message) => {
  for (const readsContent of [true, false]) await expect(read(parts, readsContent)).rejects.toThrow(message);
});

test.each([0, 1024, FILE.length])('an error of the stream after %i bytes is passed on', async (length) => {
  function* parts() {
    yield FILE.subarray(0, length);
    throw new Error('disk failed');
  }
  await expect(read(parts())).rejects.toThrow('disk failed');
});
