// @module-tag slow
import {
  chmodSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  truncateSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { whyNoVirtualTime } from '../../../src/worlds/traced/support.ts';
import { temporaryFolder } from '../../histories/temporary.ts';

const temporary = temporaryFolder();

/** Every entry below a directory, with its inode, mode and content. */
function listing(root: string): string[] {
  return (readdirSync(root, { recursive: true }) as string[]).sort().map((name) => {
    const about = statSync(join(root, name));
    return `${name} ${about.ino} ${about.mode} ${about.isFile() ? readFileSync(join(root, name), 'hex') : ''}`;
  });
}

async function prepared(name: string) {
  const { SavedFiles } = await import('../../../src/worlds/traced/snapshot/saved-files.ts');
  const root = temporary(name);
  mkdirSync(join(root, 'wal'), { recursive: true });
  for (const file of ['db', 'epoch', 'wal/0']) writeFileSync(join(root, file), file);
  truncateSync(join(root, 'db'), 20_000);
  const pinned = new Set<string>();
  let latest: InstanceType<typeof SavedFiles> | undefined;
  const save = () => (latest = new SavedFiles([root], temporary(`${name}-attic`), pinned, latest));
  return { root, save };
}

describe.runIf((await whyNoVirtualTime()) === undefined)('the files of a snapshot', () => {
  test('come back with their inodes, for earlier and later snapshots in any order', async () => {
    const { root, save } = await prepared('both');
    const [early, first] = [save(), listing(root)];
    writeFileSync(join(root, 'db'), Buffer.alloc(30_000, 1));
    writeFileSync(join(root, 'epoch.new'), 'next');
    renameSync(join(root, 'epoch.new'), join(root, 'epoch'));
    renameSync(join(root, 'wal'), join(root, 'old'));
    mkdirSync(join(root, 'wal'));
    chmodSync(join(root, 'db'), 0o400);
    const [late, second] = [save(), listing(root)];
    for (const [saved, expected] of [
      [early, first],
      [late, second],
      [early, first],
    ] as const) {
      saved.restore(() => false);
      expect(listing(root)).toEqual(expected);
    }
  });

  test('are restored after a write that keeps the size, also through a mapping', async () => {
    const { mapFile } = await import('../../../src/worlds/traced/trace/libc.ts');
    const { root, save } = await prepared('in-place');
    const earlyMapping = mapFile(join(root, 'db'), 1);
    const early = new Uint8Array(earlyMapping.bytes);
    early[0]!++;
    const [saved, expected] = [save(), listing(root)];
    early[0]!++;
    const lateMapping = mapFile(join(root, 'epoch'), 1);
    new Uint8Array(lateMapping.bytes)[0]!++;
    writeFileSync(join(root, 'wal/0'), 'wal/1');
    for (const { unmap } of [earlyMapping, lateMapping]) unmap();
    saved.restore(() => false);
    expect(listing(root)).toEqual(expected);
  });

  test('cannot be restored without the inode of a directory, unless a new one is acceptable', async () => {
    const { root, save } = await prepared('removed');
    const saved = save();
    rmSync(join(root, 'wal'), { recursive: true });
    expect(() => saved.restore(() => false)).toThrow('ENOENT');
    saved.restore(() => true);
    expect(readFileSync(join(root, 'wal/0'), 'utf8')).toBe('wal/0');
    expect(saved.recreatedIn(root).map(([, after]) => after.ino)).toEqual([statSync(join(root, 'wal')).ino]);
  });
});
