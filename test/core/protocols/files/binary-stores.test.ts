import { expect, test } from 'vitest';
import type { Disk, FileEvent } from '../../../../src/core/protocols/disk.ts';
import { diskDecoder } from '../../../../src/core/protocols/disk-registry.ts';

/** An event in `/app/db`, and the content of its file afterwards. */
type Step = readonly [kind: FileEvent['kind'], name: string, content?: string];

async function compare(initial: Readonly<Record<string, string>>, steps: readonly Step[]) {
  const files = new Map(Object.entries(initial).map(([name, content]) => [`/app/db/${name}`, content]));
  const disk: Disk = {
    entry(path) {
      if ('/app/db'.startsWith(path)) return { type: 'directory', size: 0, isChanged: true };
      return files.has(path) ? { type: 'file', size: files.get(path)!.length, isChanged: true } : undefined;
    },
    read: (path, at, length) => Buffer.from(files.get(path) ?? '').subarray(at, at + length),
    list: () => [],
  };
  const { contents, onEvent } = diskDecoder({ workingDirectory: '/app', onCall() {}, onResult() {} });
  await contents.begin();
  for (const [kind, name, content] of steps) {
    const path = `/app/db/${name}`;
    onEvent({ kind, name: kind, path, disk } as FileEvent);
    if (content === undefined) files.delete(path);
    else files.set(path, content);
  }
  return { tables: Object.keys(await contents.changes()), unread: contents.unread };
}

test.each<[string, Record<string, string>, Step[], string[], string[]]>([
  [
    'LMDB',
    { 'data.mdb': '\0a' },
    [['write', 'data.mdb', '\0b']],
    [],
    ['the binary file db/data.mdb, which changes in place'],
  ],
  ['an unchanged store', { 'data.mdb': '\0a' }, [['write', 'data.mdb', '\0a']], [], []],
  [
    'the log of LevelDB',
    { CURRENT: 'MANIFEST-000002\n', '000003.log': '' },
    [['write', '000003.log', '\0a']],
    [],
    ['the LevelDB or RocksDB store in db'],
  ],
  [
    'a LevelDB store that is opened again',
    { CURRENT: 'MANIFEST-000002\n', 'MANIFEST-000002': '\0a' },
    [
      ['create', '000005.ldb', '\0b'],
      ['write', 'CURRENT', 'MANIFEST-000004\n'],
      ['remove', 'MANIFEST-000002'],
    ],
    [],
    ['the LevelDB or RocksDB store in db'],
  ],
  [
    'segments beside an index',
    { index: '\0a' },
    [
      ['create', '0002.seg', '\0b'],
      ['write', 'index', '\0b'],
      ['create', '0001.txt', 'text'],
    ],
    ['files/db/#.txt'],
    ['the numbered binary files in db', 'the binary file db/index, which changes in place'],
  ],
  ['a new image', {}, [['create', '0001.png', '\0a']], ['files/db/#.png'], []],
  [
    'an overwritten image',
    { 'logo.png': '\0a' },
    [
      ['create', 'logo.png', ''],
      ['write', 'logo.png', '\0b'],
    ],
    ['files/db/logo.png'],
    [],
  ],
  ['an emptied image', { 'logo.png': '\0a' }, [['create', 'logo.png', '']], ['files/db/logo.png'], []],
  ['appended text', { orders: 'a' }, [['write', 'orders', 'ab']], ['files/db/orders'], []],
])('%s is compared or named as unread', async (_, initial, steps, tables, unread) => {
  expect(await compare(initial, steps)).toEqual({ tables, unread });
});
