import { readlinkSync } from 'node:fs';
import { outside } from '../../../../core/determinism/thread-state.ts';
import type { ChangeOfFile } from '../../disk/copies.ts';
import { O_CREAT, O_EXCL, O_NOFOLLOW } from '../../kernel/files/open-flags.ts';
import type { FoundPath } from '../../kernel/files/paths.ts';
import type { Thread } from '../../kernel/kernel.ts';
import { AT_FDCWD, CALL, numbersOf } from '../../trace/calls.ts';
import type { PathQuestion } from '../../trace/stat-cache.ts';

/** The `*at` calls, in which a directory descriptor precedes each path argument. */
const AT_CALLS: ReadonlySet<number> = new Set([
  ...[CALL.openat, CALL.mkdirat, CALL.mknodat, CALL.newfstatat, CALL.unlinkat, CALL.renameat, CALL.renameat2],
  ...[CALL.linkat, CALL.symlinkat, CALL.readlinkat, CALL.fchmodat, CALL.faccessat, CALL.utimensat],
  ...[CALL.fchownat, CALL.execveat, CALL.faccessat2],
]);

/** The index of the argument with the symlink's target text, by call. */
const LINK_TARGET_ARGUMENT: ReadonlyMap<number, number> = new Map([
  [CALL.symlink, 0],
  [CALL.symlinkat, 0],
]);

/** Calls that act on a directory entry, and so never follow a final symlink. */
const ENTRY_CALLS: ReadonlySet<number> = new Set([
  ...[CALL.mkdir, CALL.mkdirat, CALL.mknod, CALL.mknodat, CALL.symlink, CALL.symlinkat, CALL.link],
  ...[CALL.rename, CALL.renameat, CALL.renameat2, CALL.unlink, CALL.unlinkat, CALL.rmdir],
]);

/** Other calls that never follow a final symlink, unless the path ends with a slash. */
const NOFOLLOW_CALLS: ReadonlySet<number> = new Set([
  CALL.lstat,
  CALL.readlink,
  CALL.readlinkat,
  CALL.lchown,
]);

/** Calls that accept AT_SYMLINK_NOFOLLOW, with the index of their flags argument. */
const FLAGS_ARGUMENT: ReadonlyMap<number, number> = new Map([
  [CALL.newfstatat, 3],
  [CALL.utimensat, 3],
  [CALL.fchownat, 4],
  [CALL.execveat, 4],
  [CALL.faccessat2, 3],
]);
const AT_SYMLINK_NOFOLLOW = 0x100;
const AT_SYMLINK_FOLLOW = 0x400;

/** Whether the call follows a symlink at the end of its path. */
function followsLast(thread: Thread, path: string): boolean {
  const { call } = thread;
  if (ENTRY_CALLS.has(call)) return false;
  if (path.endsWith('/')) return true;
  if (NOFOLLOW_CALLS.has(call)) return false;
  if (call === CALL.linkat) return (thread.int(4) & AT_SYMLINK_FOLLOW) !== 0;
  if (call === CALL.open || call === CALL.openat) {
    const how = thread.int(call === CALL.open ? 1 : 2);
    const NEW = O_CREAT | O_EXCL;
    return (how & O_NOFOLLOW) === 0 && (how & NEW) !== NEW;
  }
  const flags = FLAGS_ARGUMENT.get(call);
  return flags === undefined || (thread.int(flags) & AT_SYMLINK_NOFOLLOW) === 0;
}

/** Whether an argument is the target text of a new symlink, which must not be resolved. */
export function isContent({ call }: Thread, pathArg: number): boolean {
  return LINK_TARGET_ARGUMENT.get(call) === pathArg;
}

/** The real directory at which a relative path argument starts. Null for a bad descriptor, which the real kernel will reject. */
function folderOf(thread: Thread, pathArg: number): string | null {
  const from = AT_CALLS.has(thread.call) && pathArg > 0 ? thread.int(pathArg - 1) : AT_FDCWD;
  const { tracee, process } = thread;
  try {
    return outside(() =>
      from === AT_FDCWD
        ? process.machine.files.links.workingDirectory(tracee)
        : readlinkSync(`/proc/${tracee.tid}/fd/${from}`),
    );
  } catch {
    return null;
  }
}

/** Cache of the current call's path arguments, which several parts of a handler need. */
interface GivenPaths {
  /** The machine's call count, which identifies the current call. */
  readonly of: number;
  /** By the index of the argument. */
  readonly paths: (GivenPath | undefined)[];
}

interface GivenPath {
  readonly text: string;
  /** The real directory at which a relative path starts. Empty for an absolute or empty path, and null for a bad descriptor. */
  readonly folder: string | null;
  /** The cached resolution, valid until the call changes something. */
  found: FoundPath | undefined;
}

const GIVEN = new WeakMap<Thread, GivenPaths>();

function givenPaths(thread: Thread): GivenPaths {
  const { calls } = thread.process.machine;
  let given = GIVEN.get(thread);
  if (given?.of !== calls) GIVEN.set(thread, (given = { of: calls, paths: [] }));
  return given;
}

/** Clears the cache. Required before a free call, which does not advance the machine's call count. */
export function forgetPaths(thread: Thread): void {
  GIVEN.delete(thread);
}

function givenPath(thread: Thread, pathArg: number): GivenPath {
  const given = givenPaths(thread);
  const known = given.paths[pathArg];
  if (known !== undefined) return known;
  const text = thread.text(thread.argument(pathArg));
  const folder = text === '' || text.startsWith('/') ? '' : folderOf(thread, pathArg);
  const path = { text, folder, found: undefined };
  given.paths[pathArg] = path;
  return path;
}

/** Offers the result of a path query to the fast path, since the program may soon repeat it. `flags` is the index of the flags argument. */
export function noteAnswer(
  thread: Thread,
  answer: Pick<PathQuestion, 'call' | 'result' | 'attributes'>,
  flags: number,
): void {
  const { text: path } = givenPath(thread, 1);
  // Cache only absolute paths outside /proc, /sys and /dev, whose content can change at any time.
  if (/^\/(?!(proc|sys|dev)\/)/.test(path))
    thread.process.stretch.ask({ ...answer, flags: thread.int(flags), path });
}

/** A base for a bad descriptor. No path below it exists. */
const NO_FOLDER = '/dev/null';

/** Calls whose path resolution can be cached until the real kernel executes them. */
const LOOKUP_CALLS = numbersOf(
  'openat',
  'newfstatat',
  'stat',
  'lstat',
  'access',
  'faccessat',
  'readlink',
  'execve',
);

/** Resolves a path argument to an absolute virtual path without symlinks. */
export function seenPath(thread: Thread, pathArg: number): string {
  return foundPath(thread, pathArg).path;
}

/** Like `seenPath`, but returns the whole lookup result. */
export function foundPath(thread: Thread, pathArg: number): FoundPath {
  const { machine, id } = thread.process;
  const given = givenPath(thread, pathArg);
  const isCacheable = LOOKUP_CALLS.has(thread.call) && !thread.isMade;
  if (isCacheable && given.found !== undefined) return given.found;
  const path = absolutePath(thread, pathArg);
  const found = machine.files.find(path, { last: followsLast(thread, path), by: id });
  if (isCacheable) given.found = found;
  return found;
}

/** The number of directories above the one at which a relative path starts. They need no search permission. */
export function depthOfBase(thread: Thread, pathArg: number): number {
  return (baseOf(thread, pathArg) ?? '').split('/').filter((name) => name !== '').length;
}

/** The directory at which a relative path starts, as the program sees it; null for an absolute path. */
function baseOf(thread: Thread, pathArg: number): string | null {
  const { text, folder } = givenPath(thread, pathArg);
  if (text.startsWith('/')) return null;
  return thread.process.machine.files.seen((text === '' ? folderOf(thread, pathArg) : folder) ?? NO_FOLDER);
}

/** Translates path arguments to real paths in the shared page. Returns their addresses by argument index, only for arguments that must change. */
export function realPaths(thread: Thread, ...pathArgs: readonly number[]): Record<number, number> {
  const { files, page } = thread.process.machine;
  const changed: Record<number, number> = {};
  for (const [slot, pathArg] of pathArgs.entries()) {
    const { text: path, folder } = givenPath(thread, pathArg);
    if (isContent(thread, pathArg)) {
      const content = files.contentOfLink(path);
      if (content !== path) changed[pathArg] = page.say(content, slot);
      continue;
    }
    const isAbsolute = path.startsWith('/');
    if (folder === null || path === '') continue;
    const { real, isSame } = foundPath(thread, pathArg);
    const whole = withSuffixOf(real, path);
    // The argument can stay if the real kernel would resolve it to the same file.
    const isAlreadyReal = whole === `${folder}${isAbsolute ? '' : '/'}${path}`;
    if (!isAlreadyReal && !(isAbsolute && isSame)) changed[pathArg] = page.say(whole, slot);
  }
  return changed;
}

/** The real file that a path argument names, or null if the real kernel must decide. `isLink`: a final symlink is not followed. `isFile`: it is known to be a regular file. */
export function meantFile(
  thread: Thread,
  pathArg: number,
): { readonly real: string; readonly isLink: boolean; readonly isFile: boolean } | null {
  const { text, folder } = givenPath(thread, pathArg);
  if (text === '' || folder === null) return null;
  const { real, about } = foundPath(thread, pathArg);
  const whole = withSuffixOf(real, text);
  return {
    real: whole,
    isLink: !followsLast(thread, text),
    isFile: whole === real && about?.isFile() === true,
  };
}

/** Keeps a trailing slash or dot component of `path`, because it affects the result: a slash requires a directory, and `.` cannot be removed. */
function withSuffixOf(real: string, path: string): string {
  if (!path.endsWith('/') && !path.endsWith('.')) return real;
  const [end = ''] = /\/$|(?<=^|\/)\.\.?$/.exec(path) ?? [];
  if (end === '') return real;
  return `${real.endsWith('/') ? real : `${real}/`}${end === '/' ? '' : '.'}`;
}

/** Copies the file of a path argument on write. Call it before the call changes anything there. */
export function change(thread: Thread, pathArg: number, how?: ChangeOfFile): void {
  if (isContent(thread, pathArg)) return;
  const { files } = thread.process.machine;
  const path = seenPath(thread, pathArg);
  // The machine's own disk needs no copies.
  if (!files.hasRoot && path.startsWith('/node/')) return;
  files.change(path, how);
  for (const given of givenPaths(thread).paths) if (given !== undefined) given.found = undefined;
}

/** A path argument as an absolute virtual path, with its symlinks unresolved. */
export function absolutePath(thread: Thread, pathArg: number): string {
  const { text } = givenPath(thread, pathArg);
  const base = baseOf(thread, pathArg);
  return base === null ? text : `${base}/${text}`;
}
