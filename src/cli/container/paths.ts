import { posix, win32 } from 'node:path';
import { UsageError } from '../../core/errors/usage-error.ts';

/** The container directory under which Windows drives are mounted, by letter. */
const DRIVES = '/momus/drives';

/** Returns the `node:path` implementation for a platform. */
export function pathsOf(platform: NodeJS.Platform): typeof posix {
  return platform === 'win32' ? win32 : posix;
}

/**
 * Translates a host path to its path in the container. On macOS and Linux it is unchanged, so printed and stored paths
 * are valid on both sides. Throws a `UsageError` for a Windows network path.
 */
export function containerPath(path: string, platform: NodeJS.Platform): string {
  if (platform !== 'win32') return path;
  const slashed = path.replace(/^\\\\\?\\(?=[a-z]:)/i, '').replaceAll('\\', '/');
  if (slashed.startsWith('//'))
    throw new UsageError(
      `${path}: a container can't mount a network path; move it to a drive, or if it is in WSL, run Momus there`,
    );
  return slashed.replace(/^([a-z]):\//i, (_, drive: string) => `${DRIVES}/${drive.toLowerCase()}/`);
}

const DRIVE_PATH = new RegExp(`(file://)?${DRIVES}/([a-z])/`, 'g');

/** Rewrites container paths in a text to Windows paths, with forward slashes: `C:/Users/ann`, `file:///C:/Users/ann`. */
export function withDriveLetters(text: string): string {
  return text.replace(
    DRIVE_PATH,
    (_, url: string | undefined, drive: string) => `${url ? 'file:///' : ''}${drive.toUpperCase()}:/`,
  );
}

/** Whether a path is `folder` or is inside it. Both must be absolute. */
export function isWithin(path: string, folder: string, platform: NodeJS.Platform): boolean {
  const { relative, isAbsolute, sep } = pathsOf(platform);
  const relativePath = relative(folder, path);
  return relativePath !== '..' && !relativePath.startsWith(`..${sep}`) && !isAbsolute(relativePath);
}
