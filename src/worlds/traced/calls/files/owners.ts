import { chmodSync, type Stats } from 'node:fs';
import { dirname } from 'node:path';
import { outside } from '../../../../core/determinism/thread-state.ts';
import { lookAt, lookBehind } from '../../disk/look-at.ts';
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

/** Permissions that the user of Momus has on each file of a machine: what programs may do is decided here. */
const OPENS_FILE = 0o600;
const OPENS_FOLDER = 0o700;
const ALLPERMS = 0o7777;
const S_IXGRP = 0o010;

/** The file of which a call changes the owners or permissions. `path`: the argument with its path; null: the first argument is its descriptor. */
function targetOf(thread: Thread, path: number | null): Target {
  const permissions = new Permissions(thread);
  const isPath = path !== null && thread.text(thread.argument(path)) !== '';
  return isPath ? permissions.reach(path) : permissions.opened(0);
}

/** Decides which owners and permissions a file gets; a number is the error. */
type Decision = (thread: Thread, now: Ownership, isFolder: boolean) => Ownership | number;

const changing =
  (path: number | null, decide: Decision): Handler =>
  (thread) =>
    outside(() => {
      if (path === null && !isUsable(thread, thread.int(0))) return ERRNO.EBADF;
      const target = targetOf(thread, path);
      const { about } = target;
      if (about === null) return ERRNO.ENOENT;
      const now = ownershipOf(thread.process.machine, target.path, about);
      const next = decide(thread, now, about.isDirectory());
      if (typeof next === 'number') return next;
      return give(thread, target, now, next);
    });

/** A power loss undoes it until it is synced. */
function give(thread: Thread, { path, about }: Target, before: Ownership, ownership: Ownership): number {
  const { disk, files, processes } = thread.process.machine;
  const [, id, fd] = /^\/proc\/(\d+)\/fd\/(\d+)$/.exec(path) ?? [];
  const description = processes.get(Number(id))?.table.get(Number(fd));
  if (description !== undefined) {
    description.ownership = ownership;
    return 0;
  }
  const file = mayRun(thread, { path, about }, ownership);
  const undo = files.ownersAt(path).set(file, before, ownership);
  if (!files.isCommon(path)) disk.changed(file, undo);
  files.folderOwners.clear();
  files.times.changed(file);
  return 0;
}

/** Has the real kernel take a file for a program, too, where it becomes one. Gives the file, which may be a copy by now. */
function mayRun({ process }: Thread, { path, about }: Target, { mode }: Ownership): Stats {
  const EXECUTABLE = 0o111;
  if (!about!.isFile() || (mode & EXECUTABLE) === 0 || (about!.mode & EXECUTABLE) !== 0) return about!;
  const { files } = process.machine;
  files.change(path);
  const real = files.real(path);
  const file = lookAt(real);
  if (file === null) return about!;
  chmodSync(real, file.mode | EXECUTABLE);
  return file;
}

/** chmod(2) and its kin. `mode`: the argument with the new permissions. */
export const changeMode = (path: number | null, mode: number): Handler =>
  changing(path, (thread, now) => {
    const { credentials } = thread;
    if (!owns(credentials, now)) return ERRNO.EPERM;
    const keepsGroup = isMember(credentials, now.group) || has(credentials, CAP_FSETID);
    const wanted = thread.int(mode) & ALLPERMS;
    return { ...now, mode: keepsGroup ? wanted : wanted & ~S_ISGID };
  });

/** chown(2) and its kin. `ids`: the argument with the new user, before that with the group. */
export const changeOwner = (path: number | null, ids: number): Handler =>
  changing(path, (thread, now, isFolder) => {
    const { credentials } = thread;
    const [user, group] = [idAt(thread, ids), idAt(thread, ids + 1)];
    const isTheirs = credentials.user.files === now.user;
    const mayGive = has(credentials, CAP_CHOWN);
    if (user !== UNCHANGED && !mayGive && !(isTheirs && user === now.user)) return ERRNO.EPERM;
    const isOwnGroup = group === now.group || isMember(credentials, group);
    if (group !== UNCHANGED && !mayGive && !(isTheirs && isOwnGroup)) return ERRNO.EPERM;
    // A program must not give its new owner's privileges to others.
    const given = (now.mode & S_IXGRP) === 0 ? S_ISUID : S_ISUID | S_ISGID;
    return {
      user: user === UNCHANGED ? now.user : user,
      group: group === UNCHANGED ? now.group : group,
      mode: isFolder ? now.mode : now.mode & ~given,
    };
  });

/** Notes who has made a file, a folder or a link. `path`: on the real disk. `within`: the folder in which it was made, where it has no name and `path` leads to the open file. */
export function noteMaker(thread: Thread, path: string, within?: string): void {
  const { files } = thread.process.machine;
  if (files.owners === null) return;
  outside(() => {
    const about = within === undefined ? lookAt(path) : lookBehind(path);
    const folder = lookAt(within ?? dirname(path));
    if (about === null || folder === null) return;
    const owners = files.ownersAt(files.seen(within ?? path));
    const above = owners.of(folder);
    const { user, group } = thread.credentials;
    const inherits = (above.mode & S_ISGID) !== 0;
    const isFolder = about.isDirectory();
    owners.created(about, {
      user: user.files,
      group: inherits ? above.group : group.files,
      mode: (about.mode & ALLPERMS) | (inherits && isFolder ? S_ISGID : 0),
    });
    const needed = isFolder ? OPENS_FOLDER : OPENS_FILE;
    if (!about.isSymbolicLink() && (about.mode & needed) !== needed) chmodSync(path, about.mode | needed);
  });
}

/** access(2), which asks for the real user. `place`: the argument with the path, `how`: that with the ways to access it, `flags`: that with the flags, where there are some. */
export const askAccess =
  (place: number, how: number, flags: number | null = null): Handler =>
  (thread) => {
    const AT_EACCESS = 0x200;
    const KNOWN = R_OK | W_OK | X_OK;
    const wanted = thread.int(how);
    if ((wanted & ~KNOWN) !== 0) return ERRNO.EINVAL;
    const { credentials } = thread;
    const isForReal = flags === null || (thread.int(flags) & AT_EACCESS) === 0;
    if (isForReal) thread.credentials = asRealUser(credentials);
    try {
      const { path, about } = outside(() => new Permissions(thread).reach(place));
      const result = thread.native({ ...realPaths(thread, place), [how]: 0 });
      if (result === 0) new Permissions(thread).access({ path, about }, wanted);
      return result;
    } finally {
      thread.credentials = credentials;
    }
  };
