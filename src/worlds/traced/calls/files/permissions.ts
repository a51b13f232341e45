import { readlinkSync, type Stats } from 'node:fs';
import { dirname } from 'node:path';
import { SYMLINK, TYPE_MASK } from '../../../node/files/inode.ts';
import { tryLstat, tryStat } from '../../disk/real-files.ts';
import { CallError } from '../../kernel/call-error.ts';
import { ERRNO } from '../../kernel/errno.ts';
import type { FoundPath } from '../../kernel/files/paths.ts';
import type { Kernel, Thread } from '../../kernel/kernel.ts';
import { CAP_SYS_PTRACE } from '../../kernel/users/capabilities.ts';
import { has } from '../../kernel/users/credentials.ts';
import type { RealFile } from '../../kernel/users/file-owners.ts';
import { mayAccess, mayRemove, type Ownership, owns, W_OK, X_OK } from '../../kernel/users/permissions.ts';
import { depthOfBase, lookUpPath } from './real-paths.ts';

/** The result of a path lookup. `stats` is null if the file does not exist. */
export interface Target {
  /** The resolved virtual path. */
  readonly path: string;
  readonly stats: Stats | null;
}

/** Matches paths in `/proc/PID`, and captures the PID and any descriptor number. */
const IN_PROCESS = /^\/proc\/(\d+)(?:\/fd\/(\d+)$|\/|$)/;

/** Like lstat(2), except that it follows descriptor links in /proc. */
function statOf(path: string, real: string): Stats | null {
  return /^\/proc\/.*\/fd\/\d+$/.test(path) ? tryStat(real) : tryLstat(real);
}

/** The virtual owner and mode of a file, including files in `/proc/PID`. */
export function ownershipOf({ files, processes }: Kernel, path: string, stats: RealFile): Ownership {
  const [, id, fd] = IN_PROCESS.exec(path) ?? [];
  if (id === undefined) return files.ownershipOf(path, stats);
  const process = processes.get(Number(id));
  const isLink = (stats.mode & TYPE_MASK) === SYMLINK;
  if (fd !== undefined && !isLink)
    return process?.table.get(Number(fd))?.ownership ?? files.ownershipOf(path, stats);
  const creds = process?.credentials;
  return { user: creds?.user.effective ?? 0, group: creds?.group.effective ?? 0, mode: stats.mode & 0o7777 };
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
    const found = lookUpPath(this.thread, argIndex);
    this.search(found.searched.slice(depthOfBase(this.thread, argIndex)));
    return found;
  }

  /** Like `follow`, but also returns the file's attributes. */
  reach(argIndex: number): Target {
    const { path, real } = this.follow(argIndex);
    return { path, stats: statOf(path, real) };
  }

  /** Like `reach`, for an absolute path. */
  reachPath(absolute: string): Target {
    const { path, real, searched } = this.machine.files.find(absolute, {
      last: true,
      by: this.thread.process.id,
    });
    this.search(searched);
    return { path, stats: statOf(path, real) };
  }

  /** The file that a descriptor argument refers to. */
  opened(argIndex: number): Target {
    const { process, tracee } = this.thread;
    const fd = this.thread.int(argIndex);
    const file = `/proc/${tracee.tid}/fd/${fd}`;
    const isSimulated = process.table.get(fd) !== undefined;
    const path = isSimulated ? `/proc/${process.id}/fd/${fd}` : this.machine.files.seen(linkAt(file));
    return { path, stats: tryStat(file) };
  }

  /** Requires the right to read another process's links in /proc (ptrace(2), "Ptrace access mode checking"). */
  inspect(path: string): void {
    const [, id] = /^\/proc\/(\d+)\/(?:cwd|exe|root|fd\/\d+)$/.exec(path) ?? [];
    const other = id === undefined ? undefined : this.machine.processes.get(Number(id));
    if (other === undefined || other === this.thread.process) return;
    const { credentials: creds } = this.thread;
    const hasSameIds = (['user', 'group'] as const).every((kind) => {
      const { real, effective, saved } = other.credentials[kind];
      return [real, effective, saved].every((otherId) => otherId === creds[kind].files);
    });
    if (!hasSameIds && !has(creds, CAP_SYS_PTRACE)) throw new CallError(ERRNO.EACCES);
  }

  /** Requires the access modes in `how`, such as `R_OK`. */
  access({ path, stats }: Target, how: number): void {
    if (stats === null || stats.isSymbolicLink()) return;
    const ownership = ownershipOf(this.machine, path, stats);
    if (!mayAccess(this.thread.credentials, ownership, how, stats.isDirectory()))
      throw new CallError(ERRNO.EACCES);
  }

  /** Requires permission to create the file, unless it exists. */
  make({ path, stats }: Target): void {
    if (stats === null) this.access(this.parentOf(path), W_OK | X_OK);
  }

  /** Requires permission to unlink the file. */
  remove({ path, stats }: Target): void {
    const folder = this.parentOf(path);
    if (stats === null || folder.stats === null) return;
    this.access(folder, W_OK | X_OK);
    const parent = ownershipOf(this.machine, folder.path, folder.stats);
    if (!mayRemove(this.thread.credentials, parent, ownershipOf(this.machine, path, stats)))
      throw new CallError(ERRNO.EPERM);
  }

  /** Requires ownership of the file. */
  own(file: Target): void {
    if (!this.owns(file)) throw new CallError(ERRNO.EPERM);
  }

  owns({ path, stats }: Target): boolean {
    return stats === null || owns(this.thread.credentials, ownershipOf(this.machine, path, stats));
  }

  private search(directories: readonly string[]): void {
    for (const folder of directories) {
      const owner = this.directoryOwnership(folder);
      if (owner !== null && !mayAccess(this.thread.credentials, owner, X_OK, true))
        throw new CallError(ERRNO.EACCES);
    }
  }

  /** Returns null if no check is needed: the directory is open to all, or is missing, which the real kernel will report. */
  private directoryOwnership(path: string): Ownership | null {
    if (/^\/proc(\/\d+)?$/.test(path)) return null;
    const { files } = this.machine;
    const { directoryOwners } = files;
    const cached = directoryOwners.get(path);
    if (cached !== undefined) return cached;
    const { stats } = this.at(path);
    if (!stats?.isDirectory()) return null;
    const owner = ownershipOf(this.machine, path, stats);
    if (!path.startsWith('/proc/') && !files.isOnSharedVolume(path)) directoryOwners.set(path, owner);
    return owner;
  }

  private parentOf(path: string): Target {
    return this.at(dirname(path));
  }

  private at(path: string): Target {
    return { path, stats: tryLstat(this.machine.files.real(path)) };
  }
}
