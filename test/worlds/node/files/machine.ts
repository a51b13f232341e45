import { constants } from 'node:fs';
import { HEALTHY_DISK } from '../../../../src/core/faults/disk.ts';
import type { FileSystemKind } from '../../../../src/core/faults/durability.ts';
import { SECOND } from '../../../../src/core/world/nanos.ts';
import { randomOf, type Seed } from '../../../../src/core/world/random.ts';
import { FileError } from '../../../../src/worlds/node/files/file-error.ts';
import { FileSystem } from '../../../../src/worlds/node/files/file-system.ts';
import type { FileTraceEvent } from '../../../../src/worlds/node/files/file-trace.ts';
import type { Inode } from '../../../../src/worlds/node/files/inode.ts';
import { find } from '../../../../src/worlds/node/files/lookup.ts';
import { open } from '../../../../src/worlds/node/files/open-file.ts';

const { O_APPEND, O_CREAT, O_RDWR, O_TRUNC, O_WRONLY } = constants;

/** A file system with a clock that only tests move, and calls for what a test does most. */
export function machine(kind: FileSystemKind = 'ext4', seed: Seed = 1) {
  const clock = { now: 100 * SECOND };
  const events: FileTraceEvent[] = [];
  const files = new FileSystem({
    random: randomOf(seed),
    now: () => clock.now,
    wallClock: () => 1_700_000_000_000 + clock.now / 1e6,
    kind,
    onEvent: (event) => events.push(event),
  });
  files.policy = { ...HEALTHY_DISK, sync: { base: 0, tail: 0 } };
  const put = (path: string, flags: number, text: string, at: number | null = null): void => {
    const file = open(files, path, O_CREAT | flags, 0o644);
    file.write(Buffer.from(text), at);
    file.close();
  };
  return {
    files,
    clock,
    /** Trace of files. */
    events,
    sync(path: string, dataOnly = false): void {
      files.finishSync(files.beginSync(find(files.root, path), { dataOnly }));
    },
    /** As fs.writeFile does it. */
    write: (path: string, text: string) => put(path, O_TRUNC | O_WRONLY, text),
    append: (path: string, text: string) => put(path, O_APPEND | O_WRONLY, text),
    writeAt: (path: string, text: string, at: number) => put(path, O_RDWR, text, at),
    read: (path: string) => textOf(files, path),
  };
}

/** The text of a file; null where there is none. */
export function textOf(files: FileSystem, path: string): string | null {
  const inode = there(files, path);
  if (inode === null) return null;
  const bytes = Buffer.alloc(inode.data!.size);
  inode.data!.read(bytes, 0);
  return bytes.toString('latin1');
}

/** What a path leads to, if anything. */
export function there(files: FileSystem, path: string): Inode | null {
  try {
    return find(files.root, path);
  } catch (error) {
    if (error instanceof FileError && error.code === 'ENOENT') return null;
    throw error;
  }
}
