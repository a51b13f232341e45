import {
  chmodSync,
  type Dirent,
  linkSync,
  mkdirSync,
  readdirSync,
  readlinkSync,
  renameSync,
  rmdirSync,
  type Stats,
  statSync,
  symlinkSync,
  unlinkSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { outside } from '../../../core/determinism/thread-state.ts';
import type { SpaceCall } from '../../../core/faults/durability.ts';
import type { SyncScope } from '../../../core/faults/unsynced-changes.ts';
import { FileError, type FileErrorCode } from '../../node/files/file-error.ts';
import type { FileSystem } from '../../node/files/file-system.ts';
import {
  type Attributes,
  type FileContent,
  type Inode,
  isDirectory,
  type Naming,
  namesIn,
  pathOf,
  SOCKET,
  TYPE_MASK,
} from '../../node/files/inode.ts';
import { find } from '../../node/files/lookup.ts';
import type { OuterFiles } from '../../node/files/outer-files.ts';
import { socketFiles } from '../../node/machine/socket-files.ts';
import { noteTimes } from '../calls/files/file-names.ts';
import { IN_ATTRIB, IN_CREATE, IN_DELETE } from '../descriptors/watcher.ts';
import type { FileChangeKind } from '../disk/copies.ts';
import { tryLstat, tryStat } from '../disk/real-files.ts';
import type { FinishChange } from '../disk/volatile-files.ts';
import type { FileTime } from '../kernel/files/file-times.ts';
import type { VirtualKernel } from '../kernel/machine.ts';
import { makeSocket } from '../trace/libc.ts';
import type { SharedDisk } from './shared-disk.ts';
import { type SharedContent, SharedInode } from './shared-inode.ts';
import { SharedNames } from './shared-names.ts';
import { SharedWatching } from './shared-watching.ts';

/**
 * Gives simulated programs the files of a machine that also runs traced programs. All files are then on the real disk, and one journal covers
 * power losses for both kinds. A host with only simulated programs keeps its files in memory, which is faster.
 */
export class SharedFiles implements OuterFiles, SharedDisk {
  readonly machine: VirtualKernel;
  readonly opened = new Set<{ end(): void }>();
  private readonly simulated: FileSystem;
  /** The project's mount points, /dev and their ancestors. These stay in memory. */
  private readonly inMemory = new Set<Inode>();
  private readonly inodes = new Map<string, Inode>();
  private readonly shared = new WeakSet<Inode>();
  private readonly watching: SharedWatching;
  private simulatedChanges = 0;

  constructor(simulated: FileSystem, machine: VirtualKernel) {
    this.simulated = simulated;
    this.machine = machine;
    this.watching = new SharedWatching(simulated, machine.watchers);
    const { root } = simulated;
    for (const mount of [...simulated.mounts, find(root, '/dev')])
      for (let ancestor: Inode | null = mount; ancestor !== null; ancestor = ancestor.parent)
        this.inMemory.add(ancestor);
    outside(() => this.migrate(root));
    machine.disk.syncNames();
    simulated.syncAll();
    root.names = new SharedNames(this, root, namesIn(root));
    simulated.outer = this;
    this.shareSockets();
    machine.files.atEnd.push(() => {
      for (const content of this.opened) content.end();
    });
  }

  get changes(): number {
    return this.machine.calls + this.simulatedChanges;
  }

  noteChange(path: string, event: number): void {
    this.simulatedChanges++;
    this.watching.notify(path, event);
  }

  real(path: string): string {
    return this.machine.files.place(path);
  }

  isUnchanged(path: string, memoryInode: Inode): boolean {
    return (
      this.inMemory.has(memoryInode) ||
      memoryInode.device !== null ||
      (this.isInProject(memoryInode) && this.real(path) === this.simulated.paths.real(path))
    );
  }

  at(path: string, parent: Inode, name: string): Inode | undefined {
    const real = this.real(path);
    const stats = outside(() => tryLstat(real));
    // Simulated programs have their own devices.
    if (stats === null || stats.isCharacterDevice() || stats.isBlockDevice()) return undefined;
    const target = stats.isSymbolicLink() ? this.machine.files.seen(outside(() => readlinkSync(real))) : null;
    // The key includes the target, because a new symlink may reuse the inode of a removed one.
    const key = `${stats.dev}/${stats.ino}/${stats.mode & TYPE_MASK}/${target}`;
    const inode = this.inodes.get(key) ?? new SharedInode(this, stats, target);
    this.inodes.set(key, inode);
    this.shared.add(inode);
    inode.parent = parent;
    inode.name = name;
    return inode;
  }

  writable(inode: Inode): Inode {
    if (this.shared.has(inode) || inode.device !== null || inode.parent === null) return inode;
    const path = pathOf(inode);
    outside(() => this.machine.files.change(path));
    return this.at(path, inode.parent, inode.name) ?? inode;
  }

  rename(namings: readonly Naming[]): void {
    const { disk } = this.machine;
    const [first, second] = namings.map(({ directory, name, inode }) => ({
      path: join(pathOf(directory), name),
      inode,
    }));
    if (first === undefined) return;
    const { path, inode } = first;
    if (inode !== null) this.make(path, inode);
    else if (second === undefined) this.remove(path);
    else
      this.change([path, second.path], 'moved', disk.renaming.bind(disk), (from, to) =>
        renameSync(from, to!),
      );
  }

  setAttributes(inode: Inode, { mode, accessed, modified }: Partial<Attributes>): void {
    const path = pathOf(inode);
    outside(() => {
      const { files } = this.machine;
      files.change(path);
      const real = files.real(path);
      if (mode !== undefined) chmodSync(real, mode & 0o7777);
      const stats = tryLstat(real);
      if (stats === null) return;
      if (accessed === undefined) files.times.changed(stats);
      else files.times.set(stats, timeOf(accessed), timeOf(modified ?? accessed));
    });
    this.noteChange(path, IN_ATTRIB);
  }

  callFails(call: SpaceCall): boolean {
    return this.machine.disk.space.callFails(call);
  }

  admit(inode: Inode, at: number, length: number): number {
    return this.withFile(inode, (_, stats) => this.machine.disk.admit(stats, at, length)) ?? 0;
  }

  beginSync(inode: Inode): number {
    return this.withFile(inode, (path, stats) => this.machine.disk.beginSync(path, stats)) ?? 0;
  }

  finishSync(inode: Inode, scope: SyncScope, failed: boolean): void {
    this.withFile(inode, (path, stats) => this.machine.disk.finishSync(path, stats, scope, failed));
  }

  closing(inode: Inode): void {
    this.withFile(inode, (path) => this.machine.disk.closing(path));
  }

  firstUnreadable(inode: Inode, at: number, length: number): number | null {
    const { disk } = this.machine;
    return disk.hasBadBlocks
      ? this.withFile(inode, (_, stats) => disk.firstUnreadable(stats, at, length))
      : null;
  }

  /** Calls `use` with the real file of an inode. Returns null if there is none. */
  private withFile<Result>(inode: Inode, use: (path: string, stats: Stats) => Result): Result | null {
    const { fd } = (inode.data as SharedContent | null) ?? {};
    const path = fd == null ? this.real(pathOf(inode)) : `/proc/self/fd/${fd}`;
    return outside(() => {
      const stats = tryStat(path);
      return stats === null ? null : use(path, stats);
    });
  }

  syncAll(): void {
    this.machine.disk.syncAll();
  }

  private make(path: string, inode: Inode): void {
    const { disk } = this.machine;
    const { target, mode } = inode;
    const from = this.shared.has(inode) ? this.real(pathOf(inode)) : null;
    this.change([path], 'made', disk.creating.bind(disk), (real) => {
      if (from !== null) linkSync(from, real);
      else if (target !== null) symlinkSync(target, real);
      else if (isDirectory(inode)) mkdirSync(real);
      else if (isSocket(inode)) makeSocket(real);
      else writeFileSync(real, '', { flag: 'wx' });
      if (from === null && target === null) chmodSync(real, mode & 0o7777);
    });
  }

  private remove(path: string): void {
    const { disk } = this.machine;
    this.change([path], 'changed', disk.removing.bind(disk), (real) =>
      tryLstat(real)?.isDirectory() ? rmdirSync(real) : unlinkSync(real),
    );
  }

  private removeTree(path: string): void {
    const real = this.real(path);
    if (tryLstat(real)?.isDirectory())
      for (const name of readdirSync(real)) this.removeTree(join(path, name));
    this.remove(path);
  }

  private change(
    paths: readonly string[],
    how: FileChangeKind,
    begin: (...real: [string, string]) => FinishChange,
    perform: (...real: [string, string?]) => void,
  ): void {
    const { files } = this.machine;
    outside(() => {
      for (const path of paths) files.change(path, how);
      const real = paths.map((path) => files.real(path)) as [string, string];
      const result = begin(...real);
      try {
        perform(...real);
      } catch (error) {
        result(false);
        throw new FileError((error as NodeJS.ErrnoException).code as FileErrorCode);
      }
      result(true);
      files.renamed(...paths);
      noteTimes(files, real, how === 'made');
    });
    const [path = '', to] = paths;
    if (to !== undefined) this.watching.moved(path, to, ++this.machine.lastRenameCookie);
    this.noteChange(path, to !== undefined ? 0 : how === 'made' ? IN_CREATE : IN_DELETE);
  }

  /**
   * Moves the changes that simulated programs made before the first traced program started to the real disk. `isNew` means that they
   * created the directory or an ancestor, or moved it here.
   */
  private migrate(dir: Inode, isNew = false): void {
    if (typeof dir.names === 'function' && !isNew) return;
    const names = namesIn(dir);
    const renamed = this.simulated.renamedIn.get(dir);
    const isChanged = (name: string): boolean => isNew || renamed?.has(name) === true;
    // Other entries stay, even if simulated programs do not see them, like the store.
    if (this.isInProject(dir) && (isNew || renamed !== undefined))
      for (const entry of readdirSync(this.real(pathOf(dir)), { withFileTypes: true }))
        if (isChanged(entry.name) && !canHold(entry, names.get(entry.name)))
          this.removeTree(join(pathOf(dir), entry.name));
    for (const [name, inode] of names) this.migrateEntry(dir, name, inode, isChanged(name));
  }

  private migrateEntry(parent: Inode, name: string, inode: Inode, isNew: boolean): void {
    const path = join(pathOf(parent), name);
    if (path === '/dev') return;
    const original = tryLstat(this.real(path));
    if (original === null && !this.inMemory.has(inode)) this.make(path, inode);
    // This is a further hard link to a file that has already moved.
    if (this.shared.has(inode)) return;
    Object.assign(inode, { parent, name });
    const { data, mode } = inode;
    const isInProject = original !== null && this.isInProject(inode);
    const needsMode = data !== null && isInProject && hasNewMode(inode, original);
    const needsContent = data !== null && (data.isOwn || original === null || isNew || needsMode);
    // A project that is mounted at its real path is already on the real disk, even below a new directory such as /tmp.
    const isAtRealPath =
      this.simulated.mounts.has(inode) && this.simulated.folders.some((folder) => folder.path === path);
    if (isDirectory(inode)) this.migrate(inode, isNew && !isAtRealPath);
    else if (needsContent) this.migrateContent(path, inode, data);
    if (needsMode) chmodSync(this.real(path), mode & 0o7777);
    if (!this.inMemory.has(inode) && (needsContent || !isInProject)) this.redirect(inode, path);
  }

  private migrateContent(path: string, inode: Inode, data: FileContent): void {
    const { disk, files } = this.machine;
    files.change(path);
    const real = this.real(path);
    disk.resize(real, 0);
    disk.write(real, Buffer.from(data.copy(0, data.size)), 0);
    if (!this.simulated.isSynced(inode)) return;
    const stats = statSync(real);
    disk.finishSync(real, stats, { upTo: disk.beginSync(real, stats), dataOnly: false });
  }

  /** Turns an in-memory inode into a proxy for the shared inode, because programs may have it open or be watching it. */
  private redirect(inode: Inode, path: string): void {
    const { parent, name } = inode;
    const shared = this.at(path, parent!, name);
    if (shared === undefined) return;
    for (const field of Object.keys(inode) as (keyof Inode)[])
      Object.defineProperty(inode, field, {
        get: () => shared[field],
        set: (value) => Object.assign(shared, { [field]: value }),
      });
    for (const [key, cached] of this.inodes) if (cached === shared) this.inodes.set(key, inode);
    this.shared.add(inode);
  }

  /** Identifies the Unix sockets of simulated programs by their real files, like those of traced programs. */
  private shareSockets(): void {
    const files = socketFiles(this.simulated);
    this.machine.network.unix.files = {
      ...files,
      create: (path) => {
        const result = files.create(path);
        return typeof result === 'string' ? result : files.find(path);
      },
    };
  }

  private isInProject(inode: Inode): boolean {
    return this.simulated.mounts.has(inode) || (inode.parent !== null && this.isInProject(inode.parent));
  }
}

function timeOf(ms: number): FileTime {
  const seconds = Math.floor(ms / 1e3);
  return { seconds: BigInt(seconds), nanos: BigInt(Math.round((ms - seconds * 1e3) * 1e6)) };
}

/** Whether a real entry can take the content of the inode that has replaced it. */
function canHold(entry: Dirent, inode: Inode | undefined): boolean {
  if (inode === undefined) return false;
  return isDirectory(inode)
    ? entry.isDirectory()
    : entry.isFile() && inode.data !== null && inode.links === 1;
}

/** Whether a project file no longer has the permissions with which simulated programs first saw it. */
function hasNewMode({ mode }: Inode, original: Stats): boolean {
  return (mode & 0o7777) !== (original.mode & 0o100 ? 0o755 : 0o644);
}

function isSocket({ mode }: Inode): boolean {
  return (mode & TYPE_MASK) === SOCKET;
}
