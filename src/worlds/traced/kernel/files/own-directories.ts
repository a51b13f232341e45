import { join } from 'node:path';
import { outside } from '../../../../core/determinism/thread-state.ts';
import { lookBehind } from '../../disk/look-at.ts';
import { isBelow } from './paths.ts';

/** Virtual paths of the directories that are private to each machine. `/node` holds the node's data. */
export const OWN_FOLDERS = ['/node', '/dev/shm', '/tmp', '/var/tmp'] as const;

/** Private directories in which real subdirectories stay visible, because the server under test may be installed there. */
const SHARED_FOLDERS = ['/tmp', '/var/tmp'] as const;

/** The directories that simulated programs use. */
export const FOLDERS_OF_SIMULATED = ['/data', '/home'] as const;

const PSEUDO_FILE_SYSTEMS = ['/proc', '/dev', '/sys'] as const;

/** Whether a path is private to each machine, which hides the real file. */
export function isOwn(path: string): boolean {
  if (!OWN_FOLDERS.some((folder) => isBelow(path, folder))) return false;
  const shared = SHARED_FOLDERS.find((folder) => path.startsWith(`${folder}/`));
  return shared === undefined || !isOfRealDisk(path, shared);
}

/** Whether the first component of `path` below `folder` is a directory on the real disk. */
export function isOfRealDisk(path: string, folder: string): boolean {
  const [first = ''] = path.slice(folder.length + 1).split('/');
  if (first === '') return false;
  const stats = outside(() => lookBehind(join(folder, first)));
  return stats?.isDirectory() ?? false;
}

/** Moves a virtual path onto the simulated disk. */
export function onDisk(path: string): string {
  return `/node${path}`;
}

/** Whether a path is on a pseudo file system. */
export function isKernels(path: string): boolean {
  return PSEUDO_FILE_SYSTEMS.some((folder) => isBelow(path, folder));
}

/** Files in the real `/proc` that never change, so programs may see them. All other files there are synthetic. */
export const STABLE_PROC_FILES =
  /^\/proc\/(cmdline|devices|filesystems|sys(?!\/net\/ipv\d\/(conf|neigh))|version)(\/|$)/;
