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

/** Fails a call that its user may not make. */
type Guard = (permissions: Permissions, thread: Thread) => unknown;

const follow =
  (place: number): Guard =>
  (permissions) =>
    permissions.follow(place);

const readLink =
  (place: number): Guard =>
  (permissions) =>
    permissions.inspect(permissions.follow(place).path);

const access =
  (place: number, how: number): Guard =>
  (permissions) =>
    permissions.access(permissions.reach(place), how);

const make =
  (...places: readonly number[]): Guard =>
  (permissions) => {
    const targets = places.map((place) => permissions.reach(place));
    permissions.make(targets.at(-1)!);
  };

const remove =
  (place: number): Guard =>
  (permissions) =>
    permissions.remove(permissions.reach(place));

const rename =
  (from: number, to: number): Guard =>
  (permissions) => {
    const [before, after] = [permissions.reach(from), permissions.reach(to)];
    if (before.about === null) return;
    permissions.remove(before);
    if (after.about === null) permissions.make(after);
    else permissions.remove(after);
    // A folder knows the one above it.
    if (before.about.isDirectory() && dirname(before.path) !== dirname(after.path))
      permissions.access(before, W_OK);
  };

/** Others than the owner may only say that a file was changed now, if they may change it. */
const touch =
  (place: number, times: number): Guard =>
  (permissions, thread) => {
    const file = thread.argument(place) === 0 ? permissions.opened(0) : permissions.reach(place);
    if (!isNow(thread, times)) permissions.own(file);
    else if (!permissions.owns(file)) permissions.access(file, W_OK);
  };

/** Whether the times that a call sets are those of the clock. */
function isNow(thread: Thread, times: number): boolean {
  const at = thread.argument(times);
  if (at === 0) return true;
  if (thread.call !== CALL.utimensat) return false;
  const given = thread.copy(at, 32);
  return [8, 24].every((nanos) => given.readBigInt64LE(nanos) === UTIME_NOW);
}

const open =
  (place: number, flags: number | null): Guard =>
  (permissions, thread) => {
    const how = flags === null ? O_CREAT | O_TRUNC | O_WRONLY : thread.int(flags);
    const file = permissions.reach(place);
    if ((how & O_PATH) !== 0) return;
    const isNew = (how & O_CREAT) !== 0;
    if (isNew) permissions.make(file);
    if (isNew && (how & O_EXCL) !== 0) return;
    const way = how & O_ACCMODE;
    const writes = way === O_WRONLY || way === O_RDWR || (how & O_TRUNC) !== 0;
    const needed = (way === O_WRONLY ? 0 : R_OK) | (writes ? W_OK : 0);
    permissions.access(file, (how & O_TMPFILE) === O_TMPFILE ? W_OK | X_OK : needed);
    if ((how & O_NOATIME) !== 0) permissions.own(file);
  };

const GUARDS: Readonly<Partial<Record<CallName, Guard>>> = {
  ...{ open: open(0, 1), openat: open(1, 2), creat: open(0, null) },
  ...{ stat: follow(0), lstat: follow(0), newfstatat: follow(1), statfs: follow(0) },
  ...{ readlink: readLink(0), readlinkat: readLink(1) },
  ...{ chdir: access(0, X_OK), truncate: access(0, W_OK), inotify_add_watch: access(1, R_OK) },
  ...{ mkdir: make(0), mkdirat: make(1), mknod: make(0), mknodat: make(1) },
  ...{ symlink: make(1), symlinkat: make(2), link: make(0, 1), linkat: make(1, 3) },
  ...{ unlink: remove(0), unlinkat: remove(1), rmdir: remove(0) },
  ...{ rename: rename(0, 1), renameat: rename(1, 3), renameat2: rename(1, 3) },
  ...{ utime: touch(0, 1), utimes: touch(0, 1), futimesat: touch(1, 2), utimensat: touch(1, 2) },
  ...{ execve: access(0, X_OK), execveat: access(1, X_OK) },
};

const BY_NUMBER = new Map(
  Object.entries(GUARDS).map(([name, guard]) => [CALL[name as CallName] as number, guard]),
);

/** Calls that not even root may make with each file. */
const FOR_ALL = numbersOf('execve', 'execveat');

/** Fails the call of a thread on a machine with users where its own may not make it. Before its first program a process has paths of the real disk, which say nothing here. */
export function checkPermissions(thread: Thread): void {
  const { credentials, process } = thread;
  if (process.machine.files.owners === null || process.isNew) return;
  const mayAll = has(credentials, CAP_DAC_OVERRIDE) && has(credentials, CAP_FOWNER);
  if (mayAll && !FOR_ALL.has(thread.call)) return;
  const guard = BY_NUMBER.get(thread.call);
  if (guard !== undefined) outside(() => guard(new Permissions(thread), thread));
}

/** As `checkPermissions`, for a path from the root that is no argument of its own. */
export function checkPath(
  thread: Thread,
  path: string,
  check: (permissions: Permissions, file: Target) => void,
): void {
  if (thread.process.machine.files.owners === null) return;
  const permissions = new Permissions(thread);
  outside(() => check(permissions, permissions.reachPath(path)));
}
