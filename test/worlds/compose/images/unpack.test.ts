// @module-tag slow
import { execFileSync } from 'node:child_process';
import {
  existsSync,
  lstatSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  readlinkSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { readTar } from '../../../../src/worlds/compose/images/archives/tar.ts';
import { unpackImage } from '../../../../src/worlds/compose/images/layers/unpack.ts';
import { project } from '../../node/project.ts';
import { type File, imageIn, layerOf } from './packed.ts';

/** Unpacks layers as an ordinary user, and answers the files with their texts, and the list of owners. */
async function unpack(layers: readonly (readonly File[])[], mostBytes?: number) {
  const folder = project({ 'outside/file': 'mine' });
  const [root, owners] = [join(folder, 'root'), join(folder, 'owners')];
  const image = imageIn(
    folder,
    layers.map((files) => layerOf(...files)),
  );
  await unpackImage(image, root, { setAttribute: null, owners, ...(mostBytes && { mostBytes }) });
  const textOf = (file: string) => {
    const found = lstatSync(file);
    if (found.isDirectory()) return undefined;
    return found.isSymbolicLink() ? `-> ${readlinkSync(file)}` : readFileSync(file, 'utf8');
  };
  return {
    root,
    files: Object.fromEntries(pathsIn(root).map((path) => [path, textOf(join(root, path))])),
    owners: readFileSync(owners, 'utf8')
      .split('\n')
      .filter(Boolean)
      .map((line) => JSON.parse(line)),
  };
}

/** All paths below a folder; links are not followed. */
function pathsIn(root: string, folder = ''): string[] {
  return readdirSync(join(root, folder), { withFileTypes: true }).flatMap((entry) => {
    const path = join(folder, entry.name);
    return entry.isDirectory() ? [path, ...pathsIn(root, path)] : [path];
  });
}

const folder = (name: string): File => ({ name, type: 'folder' });

test('a layer hides, replaces and adds files of those below it', async () => {
  const below = [
    ...['bin/tool', 'etc/gone', 'etc/kept', 'cache/old/deep', 'both', 'data/inner'].map((name) => ({
      name,
      text: name,
    })),
    { name: 'sbin', type: 'symlink', target: '/bin' },
    { name: 'twin', type: 'link', target: 'etc/kept' },
  ] as const;
  const above = [
    { name: 'etc/.wh.gone' },
    // What comes before the mark of its own layer stays as well.
    folder('cache/'),
    { name: 'cache/new', text: 'new' },
    { name: 'cache/.wh..wh..opq' },
    folder('both/'),
    { name: 'both/inner', text: 'now a folder' },
    { name: 'data', text: 'now a file' },
    { name: 'sbin/added', text: 'through a link' },
    { name: 'twin', text: 'alone' },
    { name: '.wh..wh.plnk/1.2', text: '' },
    { name: 'null', type: 'device' },
  ] as const;
  const { files } = await unpack([below, above]);
  expect(files).toEqual({
    ...{ bin: undefined, 'bin/tool': 'bin/tool', 'bin/added': 'through a link', sbin: '-> /bin' },
    ...{ etc: undefined, 'etc/kept': 'etc/kept', twin: 'alone' },
    ...{ cache: undefined, 'cache/new': 'new', both: undefined, 'both/inner': 'now a folder' },
    ...{ data: 'now a file' },
  });
});

test('owners and modes that an ordinary user cannot set are listed', async () => {
  const { root, owners } = await unpack([
    [
      { name: 'plain' },
      { name: 'secret', mode: 0o400 },
      { name: 'su', mode: 0o4755 },
      { name: 'theirs', uid: 999, gid: 998 },
      { name: 'same', type: 'link', target: 'theirs' },
      { name: 'link', type: 'symlink', target: 'x', uid: 7, mode: 0o777 },
      { name: 'moved', uid: 5 },
      { name: 'home/', type: 'folder', uid: 1000, gid: 1000, mode: 0o500 },
      { name: 'home/file', text: 'read-only folders take files' },
    ],
    [{ name: '.wh.moved' }],
  ]);
  expect(owners.sort()).toEqual([
    ['/home', 1000, 1000, 0o500],
    ['/link', 7, 0],
    ['/same', 999, 998],
    ['/secret', 0, 0, 0o400],
    ['/su', 0, 0, 0o4755],
    ['/theirs', 999, 998],
  ]);
  // Nobody may run what is this user's own as this user.
  expect(lstatSync(join(root, 'su')).mode & 0o7777).toBe(0o755);
  expect(lstatSync(join(root, 'plain')).mtimeMs).toBe(1_000_000_000_000);
});

test.each<[name: string, files: readonly File[]]>([
  ['"../outside/file" leads out of the image', [{ name: '../outside/file' }]],
  ['"a/../../outside/file" leads out of the image', [{ name: 'a/../../outside/file' }]],
  [
    '"up/outside/file" would be written through a link',
    [{ name: 'up', type: 'symlink', target: '..' }, { name: 'up/outside/file' }],
  ],
  ['"../outside/file" leads out of the image', [{ name: 'x', type: 'link', target: '../outside/file' }]],
  [
    '"x" is a link to "up/outside/file", which is not a file',
    [{ name: 'x', type: 'link', target: 'up/outside/file' }],
  ],
  ['"/.wh..." is a whiteout that names no file', [{ name: '.wh...' }]],
  [
    '"0/file" would be written through a link',
    [...Array(50).keys()]
      .map((i): File => ({ name: `${i}`, type: 'symlink', target: i < 49 ? `${i + 1}` : '/' }))
      .concat({ name: '0/file' }),
  ],
])('it is refused that %s', async (message, files) => {
  await expect(unpack([files])).rejects.toThrow(message);
});

test('a layer that is damaged or far too large is refused', async () => {
  await expect(unpack([[{ name: 'a', text: 'x'.repeat(5000) }]], 4000)).rejects.toThrow(
    'it unpacks to more than',
  );
  const into = project({});
  const image = imageIn(into, [layerOf({ name: 'a' })]);
  writeFileSync(image.layers[0]!.file, layerOf({ name: 'b' }));
  const options = { setAttribute: null, owners: join(into, 'owners') };
  await expect(unpackImage(image, join(into, 'root'), options)).rejects.toThrow('layer 1 is damaged');
});

test.each(['ustar', 'pax', 'gnu'])('an archive in the format %s is read as tar wrote it', async (format) => {
  const long = `${'a-long-name/'.repeat(format === 'ustar' ? 12 : 30)}é`;
  const from = project({ [long]: 'x'.repeat(1000), short: '' });
  mkdirSync(join(from, 'empty'));
  const packed = execFileSync('tar', [
    '--create',
    `--format=${format}`,
    '--owner=70000',
    '--group=9',
    '-C',
    from,
    '.',
  ]);
  const found: string[] = [];
  // Read in pieces that no header fits into.
  const pieces = async function* () {
    for (let at = 0; at < packed.length; at += 333) yield packed.subarray(at, at + 333);
  };
  for await (const { name, type, uid, gid, size, content } of readTar(pieces())) {
    let read = 0;
    for await (const part of content()) read += part.length;
    expect([uid, gid, read]).toEqual([70000, 9, size]);
    if (type === 'file') found.push(name);
  }
  expect(found.sort()).toEqual([`./${long}`, './short']);
  expect(existsSync(join(from, 'empty'))).toBe(true);
});
