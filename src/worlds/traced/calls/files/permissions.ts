import { readlinkSync, type Stats } from 'node:fs';
import { dirname } from 'node:path';
import { SYMLINK, TYPE_MASK } from '../../../node/files/inode.ts';
import { lookAt, lookBehind } from '../../disk/look-at.ts';
import { CallError } from '../../kernel/call-error.ts';
import { ERRNO } from '../../kernel/errno.ts';
import type { FoundPath } from '../../kernel/files/paths.ts';
import type { Kernel, Thread } from '../../kernel/kernel.ts';
import { CAP_SYS_PTRACE } from '../../kernel/users/capabilities.ts';
import { has } from '../../kernel/users/credentials.ts';
import type { RealFile } from '../../kernel/users/file-owners.ts';
import { mayAccess, mayRemove, type Ownership, owns, W_OK, X_OK } from '../../kernel/users/permissions.ts';
import { depthOfBase, foundPath } from './real-paths.ts';

/** The result of a path lookup. `about` is null if the file does not exist. */
export interface Target {
  /** The resolved virtual path. */
  readonly path: string;
  readonly about: Stats | null;
}

/** Matches paths in `/proc/PID`, and captures the PID and any descriptor number. */
const IN_PROCESS = /^\/proc\/(\d+)(?:\/fd\/(\d+)$|\/|$)/;

/** Like lstat(2), except that it follows descriptor links in /proc. */
function statOf(path: string, real: string): Stats | null {
  return /^\/proc\/.*\/fd\/\d+$/.test(path) ? lookBehind(real) : lookAt(real);
}

/** The virtual owner and mode of a file, including files in `/proc/PID`. */
export function ownershipOf({ files, processes }: Kernel, path: string, about: RealFile): Ownership {
  const [, id, fd] = IN_PROCESS.exec(path) ?? [];
  if (id === undefined) return files.ownershipOf(path, about);
  const process = processes.get(Number(id));
  const isLink = (about.mode & TYPE_MASK) === SYMLINK;
  if (fd !== undefined && !isLink)
    return process?.table.get(Number(fd))?.ownership ?? files.ownershipOf(path, about);
  const who = process?.credentials;
  return { user: who?.user.effective ?? 0, group: who?.group.effective ?? 0, mode: about.mode & 0o7777 };
}

/** The target of a descriptor link in /proc, or an empty string if the descriptor is not open. */
function linkAt(descriptor: string): string {
  try {
    return readlinkSync(descriptor);
  } catch {
    return '';
  }
}

/**
 * Checks a thread's file permissions (path_resolution(7)), and throws a `CallError` on denial. The real kernel cannot do this, because all real
 * files belong to the user who runs Momus.
 */
export class Permissions {
  private readonly thread: Thread;
  private readonly machine: Kernel;

  constructor(thread: Thread) {
    this.thread = thread;
    this.machine = thread.process.machine;
  }

  /** Resolves a path argument, and requires search permission on each directory. */
  follow(argIndex: number): FoundPath {
    const found = foundPath(this.thread, argIndex);
    this.search(found.searched.slice(depthOfBase(this.thread, argIndex)));
    return found;
  }

  /** Like `follow`, but also returns the file's attributes. */
  reach(argIndex: number): Target {
    const { path, real } = this.follow(argIndex);
    return { path, about: statOf(path, real) };
  }

  /** Like `reach`, for an absolute path. */
  reachPath(given: string): Target {
    const { path, real, searched } = this.machine.files.find(given, {
      last: true,
      by: this.thread.process.id,
    });
    this.search(searched);
    return { path, about: statOf(path, real) };
  }

  /** The file that a descriptor argument refers to. */
  opened(argIndex: number): Target {
    const { process, tracee } = this.thread;
    const fd = this.thread.int(argIndex);
    const file = `/proc/${tracee.tid}/fd/${fd}`;
    const isSimulated = process.table.get(fd) !== undefined;
    const path = isSimulated ? `/proc/${process.id}/fd/${fd}` : this.machine.files.seen(linkAt(file));
    return { path, about: lookBehind(file) };
  }

  /** Requires the right to read another process's links in /proc (ptrace(2), "Ptrace access mode checking"). */
  inspect(path: string): void {
    const [, id] = /^\/proc\/(\d+)\/(?:cwd|exe|root|fd\/\d+)$/.exec(path) ?? [];
    const other = id === undefined ? undefined : this.machine.processes.get(Number(id));
    if (other === undefined || other === this.thread.process) return;
    const { credentials: who } = this.thread;
    const isSame = (['user', 'group'] as const).every((kind) => {
      const { real, effective, saved } = other.credentials[kind];
      return [real, effective, saved].every((otherId) => otherId === who[kind].files);
    });
    if (!isSame && !has(who, CAP_SYS_PTRACE)) throw new CallError(ERRNO.EACCES);
  }

  /** Requires the access modes in `how`, such as `R_OK`. */
  access({ path, about }: Target, how: number): void {
    if (about === null || about.isSymbolicLink()) return;
    const ownership = ownershipOf(this.machine, path, about);
    if (!mayAccess(this.thread.credentials, ownership, how, about.isDirectory()))
      throw new CallError(ERRNO.EACCES);
  }

  /** Requires permission to create the file, unless it exists. */
  make({ path, about }: Target): void {
    if (about === null) this.access(this.folderOf(path), W_OK | X_OK);
  }

  /** Requires permission to unlink the file. */
  remove({ path, about }: Target): void {
    const folder = this.folderOf(path);
    if (about === null || folder.about === null) return;
    this.access(folder, W_OK | X_OK);
    const parent = ownershipOf(this.machine, folder.path, folder.about);
    if (!mayRemove(this.thread.credentials, parent, ownershipOf(this.machine, path, about)))
      throw new CallError(ERRNO.EPERM);
  }

  /** Requires ownership of the file. */
  own(file: Target): void {
    if (!this.owns(file)) throw new CallError(ERRNO.EPERM);
  }

  owns({ path, about }: Target): boolean {
    return about === null || owns(this.thread.credentials, ownershipOf(this.machine, path, about));
  }

  private search(folders: readonly string[]): void {
    for (const folder of folders) {
      const owner = this.ownerOfFolder(folder);
      if (owner !== null && !mayAccess(this.thread.credentials, owner, X_OK, true))
        throw new CallError(ERRNO.EACCES);
    }
  }

  /** Returns null if no check is needed: the directory is open to all, or is missing, which the real kernel will report. */
  private ownerOfFolder(path: string): Ownership | null {
    if (/^\/proc(\/\d+)?$/.test(path)) return null;
    const { files } = this.machine;
    const { folderOwners } = files;
    const known = folderOwners.get(path);
    if (known !== undefined) return known;
    const { about } = this.at(path);
    if (!about?.isDirectory()) return null;
    const owner = ownershipOf(this.machine, path, about);
    if (!path.startsWith('/proc/') && !files.isCommon(path)) folderOwners.set(path, owner);
    return owner;
  }

  private folderOf(path: string): Target {
    return this.at(dirname(path));
  }

  private at(path: string): Target {
    return { path, about: lookAt(this.machine.files.real(path)) };
  }
}
