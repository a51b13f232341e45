import { readlinkSync } from 'node:fs';
import { outside } from '../../../../core/determinism/thread-state.ts';
import type { ChangeOfFile } from '../../disk/copies.ts';
import { O_CREAT, O_EXCL, O_NOFOLLOW } from '../../kernel/files/open-flags.ts';
import type { FoundPath } from '../../kernel/files/paths.ts';
import type { Thread } from '../../kernel/kernel.ts';
import { AT_FDCWD, CALL, numbersOf } from '../../trace/calls.ts';
import type { PathQuestion } from '../../trace/stat-cache.ts';

/** Calls whose paths each lead from the folder that the argument before them names. */
const FROM_FOLDERS: ReadonlySet<number> = new Set([
  ...[CALL.openat, CALL.mkdirat, CALL.mknodat, CALL.newfstatat, CALL.unlinkat, CALL.renameat, CALL.renameat2],
  ...[CALL.linkat, CALL.symlinkat, CALL.readlinkat, CALL.fchmodat, CALL.faccessat, CALL.utimensat],
  ...[CALL.fchownat, CALL.execveat, CALL.faccessat2],
]);

/** The arguments with what a symbolic link says, by their calls. */
const CONTENT: ReadonlyMap<number, number> = new Map([
  [CALL.symlink, 0],
  [CALL.symlinkat, 0],
]);

/** Calls that make, change or remove a name, whatever it stands for. */
const OF_NAMES: ReadonlySet<number> = new Set([
  ...[CALL.mkdir, CALL.mkdirat, CALL.mknod, CALL.mknodat, CALL.symlink, CALL.symlinkat, CALL.link],
  ...[CALL.rename, CALL.renameat, CALL.renameat2, CALL.unlink, CALL.unlinkat, CALL.rmdir],
]);

/** Calls that look at a link itself where their path ends with one. */
const OF_LINKS: ReadonlySet<number> = new Set([CALL.lstat, CALL.readlink, CALL.readlinkat, CALL.lchown]);

/** Calls that are asked by a flag to do so (AT_SYMLINK_NOFOLLOW), and the arguments with their flags. */
const ASKED: ReadonlyMap<number, number> = new Map([
  [CALL.newfstatat, 3],
  [CALL.utimensat, 3],
  [CALL.fchownat, 4],
  [CALL.execveat, 4],
  [CALL.faccessat2, 3],
]);
const AT_SYMLINK_NOFOLLOW = 0x100;
const AT_SYMLINK_FOLLOW = 0x400;

/** Whether a call means what a link at the end of its path leads to. One that only looks does so, too, where the path ends with a slash. */
function followsLast(thread: Thread, path: string): boolean {
  const { call } = thread;
  if (OF_NAMES.has(call)) return false;
  if (path.endsWith('/')) return true;
  if (OF_LINKS.has(call)) return false;
  if (call === CALL.linkat) return (thread.int(4) & AT_SYMLINK_FOLLOW) !== 0;
  if (call === CALL.open || call === CALL.openat) {
    const how = thread.int(call === CALL.open ? 1 : 2);
    const NEW = O_CREAT | O_EXCL;
    return (how & O_NOFOLLOW) === 0 && (how & NEW) !== NEW;
  }
  const flags = ASKED.get(call);
  return flags === undefined || (thread.int(flags) & AT_SYMLINK_NOFOLLOW) === 0;
}

/** Whether an argument is what a symbolic link says, and no path yet. */
export function isContent({ call }: Thread, place: number): boolean {
  return CONTENT.get(call) === place;
}

/** The folder from which an argument leads that is a relative path, on the real disk. Null where the program has no such descriptor: the real kernel will refuse it. */
function folderOf(thread: Thread, place: number): string | null {
  const from = FROM_FOLDERS.has(thread.call) && place > 0 ? thread.int(place - 1) : AT_FDCWD;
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

/** The arguments that are paths of the call at which a thread stands, as a program gives them and from the root: several parts of its handler ask. */
interface GivenPaths {
  /** The number of the call. */
  readonly of: number;
  /** By the index of the argument. */
  readonly paths: (GivenPath | undefined)[];
}

interface GivenPath {
  readonly text: string;
  /** The folder from which a relative path leads; null: there is none. */
  readonly folder: string | null;
  /** Where it leads, as long as the call has changed nothing. */
  found: FoundPath | undefined;
}

const GIVEN = new WeakMap<Thread, GivenPaths>();

function givenPaths(thread: Thread): GivenPaths {
  const { calls } = thread.process.machine;
  let given = GIVEN.get(thread);
  if (given?.of !== calls) GIVEN.set(thread, (given = { of: calls, paths: [] }));
  return given;
}

/** To be called before a call that its machine doesn't count. */
export function forgetPaths(thread: Thread): void {
  GIVEN.delete(thread);
}

function givenPath(thread: Thread, place: number): GivenPath {
  const given = givenPaths(thread);
  const known = given.paths[place];
  if (known !== undefined) return known;
  const text = thread.text(thread.argument(place));
  const folder = text === '' || text.startsWith('/') ? '' : folderOf(thread, place);
  const path = { text, folder, found: undefined };
  given.paths[place] = path;
  return path;
}

/** Notes the answer to a question about a file, which its program may soon ask again. `flags`: the argument with those of the call. */
export function noteAnswer(
  thread: Thread,
  answer: Pick<PathQuestion, 'call' | 'result' | 'attributes'>,
  flags: number,
): void {
  const { text: path } = givenPath(thread, 1);
  // What the kernel shows there changes by itself.
  if (/^\/(?!(proc|sys|dev)\/)/.test(path))
    thread.process.stretch.ask({ ...answer, flags: thread.int(flags), path });
}

/** Nothing lies there. */
const NO_FOLDER = '/dev/null';

/** Calls that look for a file, and change no name. */
const LOOKING = numbersOf(
  'openat',
  'newfstatat',
  'stat',
  'lstat',
  'access',
  'faccessat',
  'readlink',
  'execve',
);

/** An argument that is a path, from the beginning of the disk as the program sees that, without symbolic links. */
export function seenPath(thread: Thread, place: number): string {
  return foundPath(thread, place).path;
}

/** As `seenPath`, with what was found on the way. */
export function foundPath(thread: Thread, place: number): FoundPath {
  const { machine, id } = thread.process;
  const given = givenPath(thread, place);
  const isSteady = LOOKING.has(thread.call) && !thread.isMade;
  if (isSteady && given.found !== undefined) return given.found;
  const base = baseOf(thread, place);
  const path = base === null ? given.text : `${base}/${given.text}`;
  const found = machine.files.find(path, { last: followsLast(thread, path), by: id });
  if (isSteady) given.found = found;
  return found;
}

/** The number of directories above the one at which a relative path starts. They need no search permission. */
export function depthOfBase(thread: Thread, place: number): number {
  return (baseOf(thread, place) ?? '').split('/').filter((name) => name !== '').length;
}

/** The directory at which a relative path starts, as the program sees it; null for an absolute path. */
function baseOf(thread: Thread, place: number): string | null {
  const { text, folder } = givenPath(thread, place);
  if (text.startsWith('/')) return null;
  return thread.process.machine.files.seen((text === '' ? folderOf(thread, place) : folder) ?? NO_FOLDER);
}

/** The arguments of a call that are paths, as they are on the real disk, where they are others there. */
export function realPaths(thread: Thread, ...places: readonly number[]): Record<number, number> {
  const { files, page } = thread.process.machine;
  const changed: Record<number, number> = {};
  for (const [slot, place] of places.entries()) {
    const { text: path, folder } = givenPath(thread, place);
    if (isContent(thread, place)) {
      const content = files.contentOfLink(path);
      if (content !== path) changed[place] = page.say(content, slot);
      continue;
    }
    const isWhole = path.startsWith('/');
    if (folder === null || path === '') continue;
    const { real, isSame } = foundPath(thread, place);
    const whole = withEnd(real, path);
    // Without links on its way, the real kernel gets there by itself.
    const isThere = whole === `${folder}${isWhole ? '' : '/'}${path}`;
    if (!isThere && !(isWhole && isSame)) changed[place] = page.say(whole, slot);
  }
  return changed;
}

/** The file on the real disk that an argument means. `isLink`: the call means a link itself. `isFile`: it is known to be a regular file. Null where the real kernel must answer. */
export function meantFile(
  thread: Thread,
  place: number,
): { readonly real: string; readonly isLink: boolean; readonly isFile: boolean } | null {
  const { text, folder } = givenPath(thread, place);
  if (text === '' || folder === null) return null;
  const { real, about } = foundPath(thread, place);
  const whole = withEnd(real, text);
  return {
    real: whole,
    isLink: !followsLast(thread, text),
    isFile: whole === real && about?.isFile() === true,
  };
}

/** Where a path ends with a slash, it must be a folder, and one that ends with dots can't be removed by that name. */
function withEnd(real: string, path: string): string {
  if (!path.endsWith('/') && !path.endsWith('.')) return real;
  const [end = ''] = /\/$|(?<=^|\/)\.\.?$/.exec(path) ?? [];
  if (end === '') return real;
  return `${real.endsWith('/') ? real : `${real}/`}${end === '/' ? '' : '.'}`;
}

/** To be called before a call changes something at this path: copies it, so that the real disk stays as it is. */
export function change(thread: Thread, place: number, how?: ChangeOfFile): void {
  if (isContent(thread, place)) return;
  const { files } = thread.process.machine;
  const path = seenPath(thread, place);
  // The machine's own disk needs no copies.
  if (!files.hasRoot && path.startsWith('/node/')) return;
  files.change(path, how);
  for (const given of givenPaths(thread).paths) if (given !== undefined) given.found = undefined;
}
