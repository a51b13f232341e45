import { readFileSync, type Stats, statSync } from 'node:fs';
import { UsageError } from '../core/errors/usage-error.ts';
import { statUserPath } from '../core/runtime/stat-user-path.ts';

// Guards for the files of a store. Its directory may contain anything, such as a pipe that blocks readers forever, or a symlink loop.

/** Whether a regular file exists. Throws a `UsageError` if the path is something else, or is inaccessible. */
export function hasFile(path: string): boolean {
  const stats = tryStat(path);
  if (stats !== undefined && !stats.isFile()) throw notAFileError(path, stats);
  return stats !== undefined;
}

function notAFileError(path: string, stats: Stats): UsageError {
  return new UsageError(`${path}: is ${describeType(stats)}, but the store expects a regular file`);
}

/** Whether a user-supplied path leads to a regular file. */
export function isFile(path: string): boolean {
  return statUserPath(path)?.isFile() ?? false;
}

/** Throws a `UsageError` if the path exists but is not a regular file. `orDevice` also allows a character device, for append-only files. */
export function ensureFile(path: string, { orDevice = false } = {}): void {
  const stats = tryStat(path);
  if (stats === undefined || stats.isFile() || (orDevice && stats.isCharacterDevice())) return;
  throw notAFileError(path, stats);
}

/** Reads a file of the store. Returns undefined if it does not exist, and throws a `UsageError` if it cannot be read. */
export function textIn(path: string): string | undefined {
  if (!hasFile(path)) return undefined;
  try {
    return readFileSync(path, 'utf8');
  } catch (cause) {
    throw unreadable(path, cause);
  }
}

/** Returns undefined if the text is not valid JSON. */
export function parseJson(text: string): unknown {
  try {
    return JSON.parse(text.replace(/^\uFEFF/, ''));
  } catch {
    return undefined;
  }
}

function tryStat(path: string): Stats | undefined {
  try {
    return statSync(path, { throwIfNoEntry: false });
  } catch (cause) {
    // Other errors, such as ENAMETOOLONG, mean that no such file exists.
    if (!((cause as NodeJS.ErrnoException).code! in REASONS)) return undefined;
    throw unreadable(path, cause);
  }
}

const REASONS: Readonly<Record<string, string>> = {
  EACCES: 'permission denied',
  ELOOP: 'it is a symbolic link loop',
  EIO: 'I/O error',
};

function unreadable(path: string, cause: unknown): UsageError {
  const { code = '', message } = cause as NodeJS.ErrnoException;
  return new UsageError(`${path}: can't be read: ${REASONS[code] ?? message}`, { cause });
}

function describeType(stats: Stats): string {
  if (stats.isDirectory()) return 'a directory';
  if (stats.isFIFO()) return 'a pipe';
  return stats.isSocket() ? 'a socket' : 'a device';
}
