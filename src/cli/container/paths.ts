import { posix, win32 } from 'node:path';
import { UsageError } from '../../core/errors/usage-error.ts';

/** Folder of the container under which the drives of Windows lie, each by its letter. */
const DRIVES = '/momus/drives';

/** Node's functions for the paths of a system. */
export function pathsOf(platform: NodeJS.Platform): typeof posix {
  return platform === 'win32' ? win32 : posix;
}

/**
 * Where a file of the computer lies in the container. On macOS and Linux that is the same path, so whatever Momus prints or stores is right on both sides.
 * Throws a `UsageError` for a path of Windows that is on no drive.
 */
export function inside(path: string, platform: NodeJS.Platform): string {
  if (platform !== 'win32') return path;
  const slashed = path.replace(/^\\\\\?\\(?=[a-z]:)/i, '').replaceAll('\\', '/');
  if (slashed.startsWith('//'))
    throw new UsageError(
      `${path}: a container can't mount a network path; move it to a drive, or if it lies in WSL, run Momus there`,
    );
  return slashed.replace(/^([a-z]):\//i, (_, drive: string) => `${DRIVES}/${drive.toLowerCase()}/`);
}

const ON_A_DRIVE = new RegExp(`(file://)?${DRIVES}/([a-z])/`, 'g');

/** Rewrites the paths of the container in a text for Windows, which takes forward slashes too: `C:/Users/ann`, `file:///C:/Users/ann`. */
export function withDriveLetters(text: string): string {
  return text.replace(
    ON_A_DRIVE,
    (_, url: string | undefined, drive: string) => `${url ? 'file:///' : ''}${drive.toUpperCase()}:/`,
  );
}

/** Whether a path is a folder itself, or lies in it. Both are absolute. */
export function isWithin(path: string, folder: string, platform: NodeJS.Platform): boolean {
  const { relative, isAbsolute, sep } = pathsOf(platform);
  const way = relative(folder, path);
  return way !== '..' && !way.startsWith(`..${sep}`) && !isAbsolute(way);
}
