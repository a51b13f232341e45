import { chmodSync, type Stats } from 'node:fs';
import { dirname } from 'node:path';
import { outside } from '../../../../core/determinism/thread-state.ts';
import { tryLstat, tryStat } from '../../disk/real-files.ts';
import { ERRNO } from '../../kernel/errno.ts';
import type { Thread } from '../../kernel/kernel.ts';
import { CAP_CHOWN, CAP_FSETID } from '../../kernel/users/capabilities.ts';
import { asRealUser, has, isMember, UNCHANGED } from '../../kernel/users/credentials.ts';
import { type Ownership, owns, R_OK, S_ISGID, S_ISUID, W_OK, X_OK } from '../../kernel/users/permissions.ts';
import type { Handler } from '../handler.ts';
import { isUsable } from '../open-descriptor.ts';
import { idAt } from '../users.ts';
import { ownershipOf, Permissions, type Target } from './permissions.ts';
import { realPaths } from './real-paths.ts';

/** Real permission bits that every file keeps for the user who runs Momus. Programs are checked against the virtual mode instead. */
const MIN_FILE_MODE = 0o600;
const MIN_DIRECTORY_MODE = 0o700;
const ALLPERMS = 0o7777;
const S_IXGRP = 0o010;

/** The file that a chmod or chown call targets. `path` is the index of the path argument, or null if the first argument is a descriptor. */
function targetOf(thread: Thread, path: number | null): Target {
  const permissions = new Permissions(thread);
  const isPath = path !== null && thread.text(thread.argument(path)) !== '';
  return isPath ? permissions.reach(path) : permissions.opened(0);
}

/** Computes a file's new ownership, or returns an errno. */
type OwnershipChange = (thread: Thread, current: Ownership, isDirectory: boolean) => Ownership | number;

const ownershipHandler =
  (path: number | null, decide: OwnershipChange): Handler =>
  (thread) =>
    outside(() => {
      if (path === null && !isUsable(thread, thread.int(0))) return ERRNO.EBADF;
      const target = targetOf(thread, path);
      const { stats } = target;
      if (stats === null) return ERRNO.ENOENT;
      const current = ownershipOf(thread.process.machine, target.path, stats);
      const next = decide(thread, current, stats.isDirectory());
      if (typeof next === 'number') return next;
      return setOwnership(thread, target, current, next);
    });

/** Sets a file's virtual owner and mode. A power loss undoes the change until it is synced. */
function setOwnership(
  thread: Thread,
  { path, stats }: Target,
  before: Ownership,
  ownership: Ownership,
): number {
  const { disk, files, processes } = thread.process.machine;
  const [, id, fd] = /^\/proc\/(\d+)\/fd\/(\d+)$/.exec(path) ?? [];
  const description = processes.get(Number(id))?.table.get(Number(fd));
  if (description !== undefined) {
    description.ownership = ownership;
    return 0;
  }
  const file = ensureExecutable(thread, { path, stats }, ownership);
  const undo = files.ownersAt(path).set(file, before, ownership);
  if (!files.isOnSharedVolume(path)) disk.changed(file, undo);
  files.directoryOwners.clear();
  files.times.changed(file);
  return 0;
}

/** Makes the real file executable if the new virtual mode is executable. This may copy the file, so it returns the current attributes. */
function ensureExecutable({ process }: Thread, { path, stats }: Target, { mode }: Ownership): Stats {
  const EXECUTABLE = 0o111;
  if (!stats!.isFile() || (mode & EXECUTABLE) === 0 || (stats!.mode & EXECUTABLE) !== 0) return stats!;
  const { files } = process.machine;
  files.change(path);
  const real = files.real(path);
  const file = tryLstat(real);
  if (file === null) return stats!;
  chmodSync(real, file.mode | EXECUTABLE);
  return file;
}

/** Builds a handler of the chmod(2) family from the indexes of its path and mode arguments. */
export const changeMode = (path: number | null, mode: number): Handler =>
  ownershipHandler(path, (thread, current) => {
    const { credentials } = thread;
    if (!owns(credentials, current)) return ERRNO.EPERM;
    const keepsGroup = isMember(credentials, current.group) || has(credentials, CAP_FSETID);
    const requested = thread.int(mode) & ALLPERMS;
    return { ...current, mode: keepsGroup ? requested : requested & ~S_ISGID };
  });

/** Builds a handler of the chown(2) family. `uidArg` is the index of the UID argument, which the GID follows. */
export const changeOwner = (path: number | null, uidArg: number): Handler =>
  ownershipHandler(path, (thread, current, isDirectory) => {
    const { credentials } = thread;
    const [user, group] = [idAt(thread, uidArg), idAt(thread, uidArg + 1)];
    const isOwner = credentials.user.files === current.user;
    const mayChown = has(credentials, CAP_CHOWN);
    if (user !== UNCHANGED && !mayChown && !(isOwner && user === current.user)) return ERRNO.EPERM;
    const isOwnGroup = group === current.group || isMember(credentials, group);
    if (group !== UNCHANGED && !mayChown && !(isOwner && isOwnGroup)) return ERRNO.EPERM;
    // Clear the set-ID bits, so that an executable does not grant its new owner's privileges.
    const setIdBits = (current.mode & S_IXGRP) === 0 ? S_ISUID : S_ISUID | S_ISGID;
    return {
      user: user === UNCHANGED ? current.user : user,
      group: group === UNCHANGED ? current.group : group,
      mode: isDirectory ? current.mode : current.mode & ~setIdBits,
    };
  });

/** Records the owner of a new file at a real path. For an O_TMPFILE, `path` is its link in /proc and `tmpfileDirectory` is its directory. */
export function recordCreator(thread: Thread, path: string, tmpfileDirectory?: string): void {
  const { files } = thread.process.machine;
  if (files.owners === null) return;
  outside(() => {
    const stats = tmpfileDirectory === undefined ? tryLstat(path) : tryStat(path);
    const directory = tryLstat(tmpfileDirectory ?? dirname(path));
    if (stats === null || directory === null) return;
    const owners = files.ownersAt(files.seen(tmpfileDirectory ?? path));
    const parent = owners.of(directory);
    const { user, group } = thread.credentials;
    const inherits = (parent.mode & S_ISGID) !== 0;
    const isDirectory = stats.isDirectory();
    owners.created(stats, {
      user: user.files,
      group: inherits ? parent.group : group.files,
      mode: (stats.mode & ALLPERMS) | (inherits && isDirectory ? S_ISGID : 0),
    });
    const needed = isDirectory ? MIN_DIRECTORY_MODE : MIN_FILE_MODE;
    if (!stats.isSymbolicLink() && (stats.mode & needed) !== needed) chmodSync(path, stats.mode | needed);
  });
}

/** Builds a handler of the access(2) family from the indexes of its arguments. It checks against the real IDs unless AT_EACCESS is set. */
export const checkedAccessHandler =
  (pathArg: number, modeArg: number, flags: number | null = null): Handler =>
  (thread) => {
    const AT_EACCESS = 0x200;
    const VALID_MODES = R_OK | W_OK | X_OK;
    const requested = thread.int(modeArg);
    if ((requested & ~VALID_MODES) !== 0) return ERRNO.EINVAL;
    const { credentials } = thread;
    const usesRealIds = flags === null || (thread.int(flags) & AT_EACCESS) === 0;
    if (usesRealIds) thread.credentials = asRealUser(credentials);
    try {
      const { path, stats } = outside(() => new Permissions(thread).reach(pathArg));
      const result = thread.native({ ...realPaths(thread, pathArg), [modeArg]: 0 });
      if (result === 0) new Permissions(thread).access({ path, stats }, requested);
      return result;
    } finally {
      thread.credentials = credentials;
    }
  };
