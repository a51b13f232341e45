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

/** A file to which a path leads; `about`: null where there is none. */
export interface Target {
  /** Without links, as programs see it. */
  readonly path: string;
  readonly about: Stats | null;
}

/** Paths below the folder of a process, and of its descriptors. */
const IN_PROCESS = /^\/proc\/(\d+)(?:\/fd\/(\d+)$|\/|$)/;

/** Attributes of a file: a descriptor in /proc stands for what is open. */
function look(path: string, real: string): Stats | null {
  return /^\/proc\/.*\/fd\/\d+$/.test(path) ? lookBehind(real) : lookAt(real);
}

/** To whom a file belongs, and what others may do with it. */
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

/** The path of an open file; nothing where there is none. */
function linkAt(descriptor: string): string {
  try {
    return readlinkSync(descriptor);
  } catch {
    return '';
  }
}

/**
 * Decides what the user of a thread may do with files (path_resolution(7)), and fails its call otherwise. The real kernel doesn't know: there all files belong to the user of Momus.
 */
export class Permissions {
  private readonly thread: Thread;
  private readonly machine: Kernel;

  constructor(thread: Thread) {
    this.thread = thread;
    this.machine = thread.process.machine;
  }

  /** Follows an argument that is a path: all folders on its way must be open to the program. */
  follow(place: number): FoundPath {
    const found = foundPath(this.thread, place);
    this.search(found.searched.slice(depthOfBase(this.thread, place)));
    return found;
  }

  /** As `follow`, with the file at the end. */
  reach(place: number): Target {
    const { path, real } = this.follow(place);
    return { path, about: look(path, real) };
  }

  /** As `reach`, for a path from the root. */
  reachPath(given: string): Target {
    const { path, real, searched } = this.machine.files.find(given, {
      last: true,
      by: this.thread.process.id,
    });
    this.search(searched);
    return { path, about: look(path, real) };
  }

  /** The file behind an argument that is a descriptor. */
  opened(place: number): Target {
    const { process, tracee } = this.thread;
    const fd = this.thread.int(place);
    const file = `/proc/${tracee.tid}/fd/${fd}`;
    const isSimulated = process.table.get(fd) !== undefined;
    const path = isSimulated ? `/proc/${process.id}/fd/${fd}` : this.machine.files.seen(linkAt(file));
    return { path, about: lookBehind(file) };
  }

  /** The links of a process in /proc show what it does: only its own user may read them (ptrace(2), "Ptrace access mode checking"). */
  inspect(path: string): void {
    const [, id] = /^\/proc\/(\d+)\/(?:cwd|exe|root|fd\/\d+)$/.exec(path) ?? [];
    const other = id === undefined ? undefined : this.machine.processes.get(Number(id));
    if (other === undefined || other === this.thread.process) return;
    const { credentials: who } = this.thread;
    const isSame = (['user', 'group'] as const).every((kind) => {
      const { real, effective, saved } = other.credentials[kind];
      return [real, effective, saved].every((one) => one === who[kind].files);
    });
    if (!isSame && !has(who, CAP_SYS_PTRACE)) throw new CallError(ERRNO.EACCES);
  }

  /** `how`: bits such as `R_OK`. */
  access({ path, about }: Target, how: number): void {
    if (about === null || about.isSymbolicLink()) return;
    const ownership = ownershipOf(this.machine, path, about);
    if (!mayAccess(this.thread.credentials, ownership, how, about.isDirectory()))
      throw new CallError(ERRNO.EACCES);
  }

  /** A file is about to be made there, unless there is one. */
  make({ path, about }: Target): void {
    if (about === null) this.access(this.folderOf(path), W_OK | X_OK);
  }

  /** A file is about to lose its name. */
  remove({ path, about }: Target): void {
    const folder = this.folderOf(path);
    if (about === null || folder.about === null) return;
    this.access(folder, W_OK | X_OK);
    const above = ownershipOf(this.machine, folder.path, folder.about);
    if (!mayRemove(this.thread.credentials, above, ownershipOf(this.machine, path, about)))
      throw new CallError(ERRNO.EPERM);
  }

  /** Only its owner may do this. */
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

  /** Null for folders that are open to all, and where there is none: the real kernel will say so. */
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
