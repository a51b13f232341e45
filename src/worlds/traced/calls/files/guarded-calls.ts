import { dirname } from 'node:path';
import { outside } from '../../../../core/determinism/thread-state.ts';
import {
  O_ACCMODE,
  O_CREAT,
  O_EXCL,
  O_NOATIME,
  O_PATH,
  O_RDWR,
  O_TMPFILE,
  O_TRUNC,
  O_WRONLY,
} from '../../kernel/files/open-flags.ts';
import type { Thread } from '../../kernel/kernel.ts';
import { CAP_DAC_OVERRIDE, CAP_FOWNER } from '../../kernel/users/capabilities.ts';
import { has } from '../../kernel/users/credentials.ts';
import { R_OK, W_OK, X_OK } from '../../kernel/users/permissions.ts';
import { CALL, type CallName, numbersOf } from '../../trace/calls.ts';
import { Permissions, type Target } from './permissions.ts';
import { UTIME_NOW } from './set-times.ts';

/** Checks the permissions for a call, and throws a `CallError` if they are insufficient. */
type Guard = (permissions: Permissions, thread: Thread) => unknown;

const follow =
  (pathArg: number): Guard =>
  (permissions) =>
    permissions.follow(pathArg);

const readLink =
  (pathArg: number): Guard =>
  (permissions) =>
    permissions.inspect(permissions.follow(pathArg).path);

const access =
  (pathArg: number, mode: number): Guard =>
  (permissions) =>
    permissions.access(permissions.reach(pathArg), mode);

const make =
  (...pathArgs: readonly number[]): Guard =>
  (permissions) => {
    const targets = pathArgs.map((pathArg) => permissions.reach(pathArg));
    permissions.make(targets.at(-1)!);
  };

const remove =
  (pathArg: number): Guard =>
  (permissions) =>
    permissions.remove(permissions.reach(pathArg));

const rename =
  (from: number, to: number): Guard =>
  (permissions) => {
    const [source, destination] = [permissions.reach(from), permissions.reach(to)];
    if (source.stats === null) return;
    permissions.remove(source);
    if (destination.stats === null) permissions.make(destination);
    else permissions.remove(destination);
    // Moving a directory rewrites its `..` entry.
    if (source.stats.isDirectory() && dirname(source.path) !== dirname(destination.path))
      permissions.access(source, W_OK);
  };

/** Only the owner may set arbitrary timestamps. Anyone with write access may set them to the current time. */
const touch =
  (pathArg: number, times: number): Guard =>
  (permissions, thread) => {
    const file = thread.argument(pathArg) === 0 ? permissions.opened(0) : permissions.reach(pathArg);
    if (!setsCurrentTime(thread, times)) permissions.own(file);
    else if (!permissions.owns(file)) permissions.access(file, W_OK);
  };

/** Whether the call sets both timestamps to the current time. */
function setsCurrentTime(thread: Thread, times: number): boolean {
  const at = thread.argument(times);
  if (at === 0) return true;
  if (thread.call !== CALL.utimensat) return false;
  const timespecs = thread.copy(at, 32);
  return [8, 24].every((nanos) => timespecs.readBigInt64LE(nanos) === UTIME_NOW);
}

const open =
  (pathArg: number, flags: number | null): Guard =>
  (permissions, thread) => {
    const mode = flags === null ? O_CREAT | O_TRUNC | O_WRONLY : thread.int(flags);
    const file = permissions.reach(pathArg);
    if ((mode & O_PATH) !== 0) return;
    const isNew = (mode & O_CREAT) !== 0;
    if (isNew) permissions.make(file);
    if (isNew && (mode & O_EXCL) !== 0) return;
    const accessMode = mode & O_ACCMODE;
    const writes = accessMode === O_WRONLY || accessMode === O_RDWR || (mode & O_TRUNC) !== 0;
    const needed = (accessMode === O_WRONLY ? 0 : R_OK) | (writes ? W_OK : 0);
    permissions.access(file, (mode & O_TMPFILE) === O_TMPFILE ? W_OK | X_OK : needed);
    if ((mode & O_NOATIME) !== 0) permissions.own(file);
  };

const GUARDS: Readonly<Partial<Record<CallName, Guard>>> = {
  open: open(0, 1),
  openat: open(1, 2),
  creat: open(0, null),
  stat: follow(0),
  lstat: follow(0),
  newfstatat: follow(1),
  statfs: follow(0),
  readlink: readLink(0),
  readlinkat: readLink(1),
  chdir: access(0, X_OK),
  truncate: access(0, W_OK),
  inotify_add_watch: access(1, R_OK),
  mkdir: make(0),
  mkdirat: make(1),
  mknod: make(0),
  mknodat: make(1),
  symlink: make(1),
  symlinkat: make(2),
  link: make(0, 1),
  linkat: make(1, 3),
  unlink: remove(0),
  unlinkat: remove(1),
  rmdir: remove(0),
  rename: rename(0, 1),
  renameat: rename(1, 3),
  renameat2: rename(1, 3),
  utime: touch(0, 1),
  utimes: touch(0, 1),
  futimesat: touch(1, 2),
  utimensat: touch(1, 2),
  execve: access(0, X_OK),
  execveat: access(1, X_OK),
};

const GUARDS_BY_NUMBER = new Map(
  Object.entries(GUARDS).map(([name, guard]) => [CALL[name as CallName] as number, guard]),
);

/** Calls that are checked even for root, which also needs an execute bit to run a file. */
const CHECKED_FOR_ROOT = numbersOf('execve', 'execveat');

/**
 * On a multi-user machine, fails a call that the thread's credentials do not permit. A process is not checked before its first exec,
 * because it still uses real paths.
 */
export function checkPermissions(thread: Thread): void {
  const { credentials, process } = thread;
  if (process.machine.files.owners === null || process.isNew) return;
  const isPrivileged = has(credentials, CAP_DAC_OVERRIDE) && has(credentials, CAP_FOWNER);
  if (isPrivileged && !CHECKED_FOR_ROOT.has(thread.call)) return;
  const guard = GUARDS_BY_NUMBER.get(thread.call);
  if (guard !== undefined) outside(() => guard(new Permissions(thread), thread));
}

/** Like `checkPermissions`, for an absolute path that is not itself a system call argument. */
export function checkPath(
  thread: Thread,
  path: string,
  check: (permissions: Permissions, file: Target) => void,
): void {
  if (thread.process.machine.files.owners === null) return;
  const permissions = new Permissions(thread);
  outside(() => check(permissions, permissions.reachPath(path)));
}
