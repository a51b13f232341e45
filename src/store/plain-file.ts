import { readFileSync, type Stats, statSync } from 'node:fs';
import { UsageError } from '../core/errors/usage-error.ts';
import { statsAt } from '../core/runtime/stats-at.ts';

// Anything may lie in the folder of a store: a pipe, whose reader would wait for ever, or a link that leads to itself.

/** Whether there is a file. Throws a `UsageError` where something else stands in its place, or where it can't be seen. */
export function hasFile(path: string): boolean {
  const found = look(path);
  if (found !== undefined && !found.isFile()) throw noFile(path, found);
  return found !== undefined;
}

function noFile(path: string, found: Stats): UsageError {
  return new UsageError(`${path}: is ${nameOf(found)}, where a file of the store should be`);
}

/** Whether a path that a user typed leads to a file. */
export function isFile(path: string): boolean {
  return statsAt(path)?.isFile() ?? false;
}

/** Throws a `UsageError` where something else than a file stands at the path. `orDevice`: a character device will do, for files that a running command only adds to. */
export function ensureFile(path: string, { orDevice = false } = {}): void {
  const found = look(path);
  if (found === undefined || found.isFile() || (orDevice && found.isCharacterDevice())) return;
  throw noFile(path, found);
}

/** The text of a file of the store; undefined if there is none. Throws a `UsageError` where it can't be read. */
export function textIn(path: string): string | undefined {
  if (!hasFile(path)) return undefined;
  try {
    return readFileSync(path, 'utf8');
  } catch (cause) {
    throw unreadable(path, cause);
  }
}

function look(path: string): Stats | undefined {
  try {
    return statSync(path, { throwIfNoEntry: false });
  } catch (cause) {
    // What can't be the path of a file leads to none.
    if (!((cause as NodeJS.ErrnoException).code! in REASONS)) return undefined;
    throw unreadable(path, cause);
  }
}

const REASONS: Readonly<Record<string, string>> = {
  EACCES: 'permission denied',
  ELOOP: 'it is a link that leads to itself',
  EIO: 'the disk fails',
};

function unreadable(path: string, cause: unknown): UsageError {
  const { code = '', message } = cause as NodeJS.ErrnoException;
  return new UsageError(`${path}: can't be read: ${REASONS[code] ?? message}`, { cause });
}

function nameOf(found: Stats): string {
  if (found.isDirectory()) return 'a folder';
  if (found.isFIFO()) return 'a pipe';
  return found.isSocket() ? 'a socket' : 'a device';
}
