import { join } from 'node:path';
import { outside } from '../../../../core/determinism/thread-state.ts';
import { lookBehind } from '../../disk/look-at.ts';
import { isBelow } from './paths.ts';

/** Folders that each machine has for itself, by the paths that its programs see. The first is for everything that belongs to its node. */
export const OWN_FOLDERS = ['/node', '/dev/shm', '/tmp', '/var/tmp'] as const;

/** Own folders in which programs also see the folders of the real disk: a server under test may be in one. */
const SHARED_FOLDERS = ['/tmp', '/var/tmp'] as const;

export const FOLDERS_OF_SIMULATED = ['/data', '/home'] as const;

/** Folders whose content is made by the kernel and lies on no disk. */
const NO_FILES = ['/proc', '/dev', '/sys'] as const;

/** Whether each machine has something of its own there, and does not see what the real disk has. */
export function isOwn(path: string): boolean {
  if (!OWN_FOLDERS.some((folder) => isBelow(path, folder))) return false;
  const shared = SHARED_FOLDERS.find((folder) => path.startsWith(`${folder}/`));
  return shared === undefined || !isOfRealDisk(path, shared);
}

/** Whether a path leads through a folder that the real disk has in `folder`. */
export function isOfRealDisk(path: string, folder: string): boolean {
  const [first = ''] = path.slice(folder.length + 1).split('/');
  if (first === '') return false;
  const there = outside(() => lookBehind(join(folder, first)));
  return there?.isDirectory() ?? false;
}

export function onDisk(path: string): string {
  return `/node${path}`;
}

export function isKernels(path: string): boolean {
  return NO_FILES.some((folder) => isBelow(path, folder));
}
