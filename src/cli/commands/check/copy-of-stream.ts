import { createReadStream, createWriteStream } from 'node:fs';
import { join } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { statUserPath } from '../../../core/runtime/stat-user-path.ts';
import { newRunFolder, removeRunFolder } from '../../../worlds/traced/run-folder.ts';

/** The command-line names for standard input. */
const STDIN_NAMES = ['-', '/dev/stdin', '/dev/fd/0'];

/** A temporary copy of a stream. It is also removed if a signal, such as Ctrl-C, ends the process. */
export interface Copy {
  readonly path: string;
  remove(): void;
}

/**
 * Copies standard input (`-`) or a pipe (such as `<(zcat log.gz)`) to a file, because a history may be read more than
 * once. Returns undefined for regular files and directories.
 */
export async function copyOfStream(path: string): Promise<Copy | undefined> {
  const isStdin = STDIN_NAMES.includes(path);
  const stats = statUserPath(path);
  if (!isStdin && !stats?.isFIFO() && !stats?.isCharacterDevice()) return undefined;
  const folder = newRunFolder();
  const copy = {
    path: join(folder, 'history'),
    remove: () => removeRunFolder(folder),
  };
  try {
    await pipeline(isStdin ? process.stdin : createReadStream(path), createWriteStream(copy.path));
  } catch (error) {
    copy.remove();
    throw error;
  }
  return copy;
}
