import { createReadStream, createWriteStream } from 'node:fs';
import { join } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { statsAt } from '../../../core/runtime/stats-at.ts';
import { newRunFolder, removeRunFolder } from '../../../worlds/traced/run-folder.ts';

/** Standard input, by its names on the command line. */
const INPUT = ['-', '/dev/stdin', '/dev/fd/0'];

/** A copy in a file, for as long as it is needed; Ctrl-C, or an end by any other signal, removes it too. */
export interface Copy {
  readonly path: string;
  remove(): void;
}

/**
 * Copies what can be read only once, since a history may be read again: standard input (`-`), and pipes, as a shell makes of `<(zcat log.gz)`.
 * Undefined for files and folders.
 */
export async function copyOfStream(path: string): Promise<Copy | undefined> {
  const isInput = INPUT.includes(path);
  const stats = statsAt(path);
  if (!isInput && !stats?.isFIFO() && !stats?.isCharacterDevice()) return undefined;
  const folder = newRunFolder();
  const copy = {
    path: join(folder, 'history'),
    remove: () => removeRunFolder(folder),
  };
  try {
    await pipeline(isInput ? process.stdin : createReadStream(path), createWriteStream(copy.path));
  } catch (error) {
    copy.remove();
    throw error;
  }
  return copy;
}
