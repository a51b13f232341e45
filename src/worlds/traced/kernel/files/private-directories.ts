import { join } from 'node:path';
import { outside } from '../../../../core/determinism/thread-state.ts';
import { tryStat } from '../../disk/real-files.ts';
import { isBelow } from './paths.ts';

/** Virtual paths of the directories that are private to each machine. `/node` holds the node's data. */
export const PRIVATE_DIRECTORIES = ['/node', '/dev/shm', '/tmp', '/var/tmp'] as const;

/** Private directories in which real subdirectories stay visible, because the server under test may be installed there. */
const TEMP_DIRECTORIES = ['/tmp', '/var/tmp'] as const;

/** The directories that simulated programs use. */
export const SIMULATED_DIRECTORIES = ['/data', '/home'] as const;

const PSEUDO_FILE_SYSTEMS = ['/proc', '/dev', '/sys'] as const;

/** Whether a path is private to each machine, which hides the real file. */
export function isPrivatePath(path: string): boolean {
  if (!PRIVATE_DIRECTORIES.some((directory) => isBelow(path, directory))) return false;
  const tempDirectory = TEMP_DIRECTORIES.find((directory) => path.startsWith(`${directory}/`));
  return tempDirectory === undefined || !isOnRealDisk(path, tempDirectory);
}

/** Whether the first component of `path` below `directory` is a directory on the real disk. */
export function isOnRealDisk(path: string, directory: string): boolean {
  const [first = ''] = path.slice(directory.length + 1).split('/');
  if (first === '') return false;
  const stats = outside(() => tryStat(join(directory, first)));
  return stats?.isDirectory() ?? false;
}

/** Moves a virtual path onto the simulated disk. */
export function onDisk(path: string): string {
  return `/node${path}`;
}

/** Whether a path is on a pseudo file system. */
export function isOnPseudoFs(path: string): boolean {
  return PSEUDO_FILE_SYSTEMS.some((directory) => isBelow(path, directory));
}

/** Files in the real `/proc` that never change, so programs may see them. All other files there are synthetic. */
export const STABLE_PROC_FILES =
  /^\/proc\/(cmdline|devices|filesystems|sys(?!\/net\/ipv\d\/(conf|neigh))|version)(\/|$)/;
