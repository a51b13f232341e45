import { createReadStream, createWriteStream, statSync } from 'node:fs';
import { join, posix } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { type Blob, compressionOf, limitBytes, openBlob } from './blob.ts';
import { readTar } from './tar.ts';

/** Files of an archive, packed or not. */
export interface ArchivedFiles {
  /** undefined: there is no such file. */
  find(name: string): Blob | undefined;
  /** The tar archive itself, decompressed; null: they lie in a folder. */
  readonly whole: Blob | null;
}

/** Opens a folder, or a tar archive, which is decompressed into the file `unpacked` if need be. */
export async function openFiles(path: string, unpacked: string): Promise<ArchivedFiles> {
  if (statSync(path).isDirectory()) return { find: (name) => inFolder(path, name), whole: null };
  const whole = { file: path, at: 0, size: statSync(path).size };
  const file = compressionOf(whole) === null ? path : unpacked;
  if (file !== path) await pipeline(limitBytes()(openBlob(whole)), createWriteStream(file));
  return indexOf(file);
}

function inFolder(folder: string, name: string): Blob | undefined {
  // Names come from the archive.
  const file = join(folder, posix.normalize(`/${name}`));
  const found = statSync(file, { throwIfNoEntry: false });
  return found?.isFile() ? { file, at: 0, size: found.size } : undefined;
}

/** Finds the files of an archive where they stand. `docker save` links layers that several images share. */
async function indexOf(file: string): Promise<ArchivedFiles> {
  const files = new Map<string, Blob | string>();
  for await (const { name, type, target, at, size } of readTar(createReadStream(file))) {
    const path = posix.normalize(name);
    if (type === 'file') files.set(path, { file, at, size });
    if (type === 'symlink') files.set(path, posix.join(posix.dirname(path), target));
    if (type === 'link') files.set(path, posix.normalize(target));
  }
  return {
    whole: { file, at: 0, size: statSync(file).size },
    find(name) {
      const found = files.get(posix.normalize(name));
      const target = typeof found === 'string' ? files.get(found) : found;
      // No tool links to a link.
      return typeof target === 'string' ? undefined : target;
    },
  };
}
