import { createReadStream, createWriteStream, statSync } from 'node:fs';
import { join, posix } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { type Blob, compressionOf, limitBytes, openBlob } from './blob.ts';
import { readTar } from './tar.ts';

/** The files of an image archive, which is a tar file or a directory. */
export interface ArchivedFiles {
  /** Returns undefined if there is no such file. */
  find(name: string): Blob | undefined;
  /** The decompressed tar archive itself, or null for a directory. */
  readonly whole: Blob | null;
}

/** Opens a directory or a tar archive. A compressed archive is first decompressed to the file `unpacked`. */
export async function openFiles(path: string, unpacked: string): Promise<ArchivedFiles> {
  if (statSync(path).isDirectory()) return { find: (name) => findInDirectory(path, name), whole: null };
  const whole = { file: path, at: 0, size: statSync(path).size };
  const file = compressionOf(whole) === null ? path : unpacked;
  if (file !== path) await pipeline(limitBytes()(openBlob(whole)), createWriteStream(file));
  return indexTar(file);
}

function findInDirectory(folder: string, name: string): Blob | undefined {
  // The name comes from the archive, so keep it from escaping the directory.
  const file = join(folder, posix.normalize(`/${name}`));
  const found = statSync(file, { throwIfNoEntry: false });
  return found?.isFile() ? { file, at: 0, size: found.size } : undefined;
}

/**
 * Indexes the files of a tar archive by offset. Follows links, which `docker save` uses for layers that images share.
 */
async function indexTar(file: string): Promise<ArchivedFiles> {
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
      // No tool writes links to links, so one level is enough.
      return typeof target === 'string' ? undefined : target;
    },
  };
}
