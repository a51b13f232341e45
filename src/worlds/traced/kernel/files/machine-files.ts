import { existsSync, mkdirSync, readFileSync, type Stats, writeFileSync } from 'node:fs';
import { basename, dirname, join, normalize } from 'node:path';
import { outside } from '../../../../core/determinism/thread-state.ts';
import { removeFile } from '../../../../core/runtime/remove.ts';
import { LINES_FILE } from '../../../../core/world/program-lines.ts';
import { Copies, type FileChangeKind } from '../../disk/copies.ts';
import { type Executable, Executables } from '../../disk/executables.ts';
import { ProcLinks } from '../../disk/proc-links.ts';
import { CallError } from '../call-error.ts';
import { ERRNO } from '../errno.ts';
import { credentialsOf } from '../users/credentials.ts';
import { FileOwners, ownedByRoot, type RealFile } from '../users/file-owners.ts';
import type { Ownership } from '../users/permissions.ts';
import { cleanAtBoot } from './boot-cleanup.ts';
import { ExtendedAttributes } from './extended-attributes.ts';
import { type FileTime, type FileTimes, VirtualFileTimes } from './file-times.ts';
import { HostFiles } from './host-files.ts';
import { copyLoaderCache, LOADER_CACHE } from './loader-cache.ts';
import type { MachineFilesOptions } from './machine-files-options.ts';
import { mountTables, REAL_MOUNTS } from './mount-tables.ts';
import { type FoundPath, isBelow, type LookupOptions, Paths } from './paths.ts';
import {
  isOnPseudoFs,
  isOnRealDisk,
  isPrivatePath,
  onDisk,
  PRIVATE_DIRECTORIES,
  SIMULATED_DIRECTORIES,
  STABLE_PROC_FILES,
} from './private-directories.ts';
import { FAKE_INIT, ProcessFiles, type ProcessInfo } from './process-files.ts';
import { RootFiles } from './root-files.ts';
import { SOCKET_TABLES, type SocketHolder, socketTable } from './socket-tables.ts';
import { SHARED_MEMORY, syntheticFiles, syntheticFilesOfImage, UUID_FILE } from './synthetic.ts';

/** Subdirectory for synthetic files, such as `/proc/meminfo`. */
const SYNTHETIC = 'own';

const PROC = '/proc';
const MOUNTS = '/proc/mounts';

const SHM_DIRECTORY = '/dev/shm';

/** Virtual device numbers. */
const DISK_DEVICE = 1;
const TMPFS_DEVICE = 2;

const SYSFS = '/sys';

const SYSCTL = '/proc/sys';

/** Maps between virtual paths, which programs see, and real paths. Files of the real machine or the image are copied on first write. */
export class MachineFiles {
  readonly folder: string;
  /** The real machine's files, at fixed paths and with fixed attributes. */
  readonly host: HostFiles;
  private readonly copies: Copies;
  /** The real directories that correspond to the root directory, the most specific first. */
  private readonly prefixes: readonly string[];
  private readonly isShared: boolean;
  private readonly synthetic: Map<string, string>;
  private readonly inodes = new Map<string, number>();
  private lastInode = 0;
  private readonly realStart = BigInt(Math.floor(outside(() => Date.now()) / 1e3)) - 1n;
  private readonly date: bigint;
  readonly processes: ProcessFiles;
  private readonly paths: Paths;
  readonly links: ProcLinks;
  private readonly root: RootFiles | null;
  private readonly executables: Executables;
  /** Virtual file ownership. Null if all programs run as one user, in which case only the real kernel checks permissions. */
  readonly owners: FileOwners | null;
  /** Timestamps of the files that the run has changed. */
  readonly times: VirtualFileTimes;
  readonly attributes = new ExtendedAttributes();
  /** Cleanup functions that run when the machine closes, before its directory is removed. */
  readonly atEnd: (() => void)[] = [];
  /** Generates the content of `/proc/sysvipc/shm`. */
  sharedMemory = (): string => '';
  /** Generates a random UUID. */
  newUuid = (): string => '';
  private readonly socketHolders: () => Iterable<SocketHolder>;

  /** `processes` lists the live processes. */
  constructor(
    { folder, name, address, date, now, isShared, root, cores = 1, run }: MachineFilesOptions,
    processes: () => Iterable<ProcessInfo & SocketHolder>,
  ) {
    this.folder = folder;
    this.host = new HostFiles(run.paths, join(folder, SYNTHETIC), () => run.searchPath);
    this.isShared = isShared ?? false;
    this.times = new VirtualFileTimes(now, (realMtime) => this.initialTime(realMtime));
    // Copies are on the simulated disk, so that disk faults affect them too.
    this.copies = new Copies(join(folder, 'node/.copies'));
    this.prefixes = [this.copies.folder, join(folder, SYNTHETIC), folder];
    this.processes = new ProcessFiles(join(folder, SYNTHETIC, PROC), processes, (path) => this.seen(path));
    this.socketHolders = processes;
    this.date = BigInt(date) / 1_000n;
    const files = Object.entries({
      ...(root
        ? syntheticFilesOfImage(root.hostname, address, cores)
        : syntheticFiles(name, address, this.isShared, cores)),
      ...root?.settings,
      [MOUNTS]: REAL_MOUNTS.mounts,
    });
    this.synthetic = new Map(files.map(([path]) => [path, join(folder, SYNTHETIC, path)]));
    outside(() => {
      const folders = this.isShared
        ? [...PRIVATE_DIRECTORIES, ...SIMULATED_DIRECTORIES.map(onDisk)]
        : PRIVATE_DIRECTORIES;
      for (const path of folders) mkdirSync(join(folder, path), { recursive: true });
      for (const [path, content] of files) {
        const file = this.synthetic.get(path)!;
        mkdirSync(dirname(file), { recursive: true });
        writeFileSync(file, content);
      }
      const cache = join(folder, SYNTHETIC, LOADER_CACHE);
      if (root === undefined && copyLoaderCache(cache)) this.synthetic.set(LOADER_CACHE, cache);
    });
    this.paths = new Paths(
      // Listing /proc generates the files of all processes. Merely traversing it must not.
      (path) => (path === PROC ? join(folder, SYNTHETIC, PROC) : this.place(path)),
      (path, link) => this.virtualLinkTarget(path, link),
      root !== undefined,
      (path) => this.isOnSharedVolume(path),
    );
    const isOfMachine = (real: string) => isBelow(real, folder);
    this.executables = new Executables(join(folder, 'programs'), isOfMachine);
    const disk = join(folder, 'node');
    this.links = new ProcLinks((real) => !root && isBelow(real, disk) && !isBelow(real, this.copies.folder));
    const follow = (path: string) => this.find(path, { last: true }).path;
    const owners = root === undefined ? null : outside(() => new FileOwners(root, run.paths));
    this.owners = owners;
    const memory = join(folder, 'memory');
    const onCopy = (original: Stats, copy: Stats) => this.copied(original, copy);
    this.root =
      root === undefined || owners === null
        ? null
        : outside(() => new RootFiles({ root, disk, memory, follow, owners, onCopy }));
    if (this.root !== null) this.setUpRoot(this.root);
  }

  private setUpRoot(root: RootFiles): void {
    outside(() => root.begin());
    this.processes.init = { ...FAKE_INIT, credentials: credentialsOf(0, 0) };
    this.processes.mounts = mountTables(root.table);
    this.replace(MOUNTS, this.processes.mounts.mounts);
  }

  /** Whether the machine has an image as its root. */
  get hasRoot(): boolean {
    return this.root !== null;
  }

  /** The owner and mode of a file, given its resolved virtual path. Requires `owners`. */
  ownershipOf(path: string, file: RealFile): Ownership {
    if (path === LINES_FILE) return { user: 0, group: 0, mode: 0o666 };
    const owners = this.ownersAt(path);
    const isSynthetic = this.synthetic.has(path) || isBelow(path, SYSFS);
    return isSynthetic && !owners.knows(file)
      ? ownedByRoot(file)
      : owners.of(file, this.root!.isOnBindMount(path));
  }

  /** Whether a path is on a volume that is shared with other machines. */
  isOnSharedVolume(path: string): boolean {
    return this.root?.isOnSharedVolume(path) ?? false;
  }

  /** The ownership table that covers a path. Requires `owners`. */
  ownersAt(path: string): FileOwners {
    return this.root!.ownersAt(path);
  }

  /** Finds the file that the real kernel must execute for a program in an image. `path` is the resolved form of the invoked path `called`. */
  executable(path: string, called: string): Executable {
    const program = { path, called: normalize(called), real: this.place(path) };
    return outside(() => this.executables.find(program, (name) => this.realTarget(name)));
  }

  /** Resets caches and in-memory mounts after a power loss. */
  lostPower(): void {
    this.renamed();
    if (this.root !== null) this.root.lostPower();
    else if (!this.isShared) cleanAtBoot(this.folder, this.copies);
  }

  /** Translates the real target text of the symlink at `path` to its virtual form. */
  virtualLinkTarget(path: string, link: string): string {
    if (this.root !== null) return isBelow(path, PROC) ? this.seen(link) : link;
    return this.host.target(path, this.seen(link));
  }

  /** Translates the target of a new symlink to the text that is stored on the real disk. */
  realLinkTarget(link: string): string {
    return link.startsWith('/') && this.root === null ? this.place(link) : link;
  }

  /** The virtual device number of a file. Some databases detect tmpfs, and then write and sync differently. */
  deviceOf(path: string): number {
    if (this.root !== null) return this.root.deviceOf(path);
    return isBelow(path, SHM_DIRECTORY) ? TMPFS_DEVICE : DISK_DEVICE;
  }

  /** Returns EBUSY if a call would remove a mount point, EXDEV if its paths are on different devices, and otherwise null. */
  refusal(paths: readonly string[], removes: boolean): number | null {
    const { root } = this;
    if (root === null) return null;
    if (removes && paths.some((path) => root.isMount(path))) return ERRNO.EBUSY;
    return new Set(paths.map((path) => root.deviceOf(path))).size > 1 ? ERRNO.EXDEV : null;
  }

  /** Resolves a virtual path. */
  find(path: string, how: LookupOptions = {}): FoundPath {
    const found = outside(() => this.paths.find(path, how));
    if (found.path === PROC) this.place(PROC);
    return found;
  }

  /** Translates a virtual path to a real path. */
  real(path: string): string {
    return this.find(path).real;
  }

  /** Like `real`, but also follows a final symlink. */
  realTarget(path: string): string {
    return this.find(path, { last: true }).real;
  }

  /** Cached ownership of directories, by virtual path. Clear it when an owner or mode changes. */
  get directoryOwners(): Map<string, Ownership> {
    return this.paths.owners;
  }

  /** Invalidates cached lookups after the names at `paths` have changed. Without arguments, invalidates all of them. */
  renamed(...paths: readonly string[]): void {
    this.links.clear();
    if (paths.length === 0) this.paths.forgetAll();
    for (const path of paths) this.paths.forget(path);
  }

  /** Maps a resolved virtual path to a real path. Regenerates a synthetic file if its content can change. */
  place(rawPath: string): string {
    const path = this.toDiskPath(rawPath);
    const synthetic = this.synthetic.get(path);
    if (synthetic !== undefined) {
      if (SOCKET_TABLES.includes(path)) this.writeSocketTable(path);
      if (path === UUID_FILE) this.replace(path, `${this.newUuid()}\n`);
      if (path === SHARED_MEMORY) this.replace(path, this.sharedMemory());
      return synthetic;
    }
    if (isBelow(path, PROC)) return this.realProcPath(path);
    if (isBelow(path, SYSFS)) return join(this.folder, SYNTHETIC, path);
    if (this.root !== null) return outside(() => this.root!.place(path));
    const real = outside(() => this.host.place(path));
    if (real) return isBelow(real, this.folder) ? real : outside(() => this.copies.real(real));
    if (isPrivatePath(path)) return `${this.folder}${path}`;
    return isOnPseudoFs(path) ? path : outside(() => this.copies.real(path));
  }

  /** Copies a file on write. Call this before creating or changing anything at the path, so that the original is preserved. */
  change(rawPath: string, how: FileChangeKind = 'changed'): void {
    try {
      this.copy(rawPath, how);
    } catch (error) {
      // The real file belongs to another user and is not readable.
      throw (error as NodeJS.ErrnoException).code === 'EACCES' ? new CallError(ERRNO.EACCES) : error;
    }
  }

  private copy(rawPath: string, how: FileChangeKind): void {
    const path = this.toDiskPath(this.find(rawPath).path);
    if (this.root !== null) {
      // Read-only, as in a container. If Momus runs as root, a write would change the real kernel's settings.
      if (isBelow(path, SYSCTL)) throw new CallError(ERRNO.EROFS);
      if (!this.synthetic.has(path) && !isBelow(path, PROC) && !isBelow(path, SYSFS))
        this.root.change(path, how);
      return;
    }
    if (this.synthetic.has(path) || isPrivatePath(path)) return;
    // Ordinary users may not write here. If Momus runs as root, a write would change the real kernel's settings.
    if (isBelow(path, SYSCTL)) throw new CallError(ERRNO.EACCES);
    const original = this.host.view.real(path);
    if (isOnPseudoFs(original)) return;
    const isOriginal = this.copies.real(original) === original;
    this.copies.change(original, how);
    if (isOriginal && this.copies.real(original) !== original) this.host.onCopy(this.copies.real(original));
  }

  /** Whether a resolved virtual path is an unchanged file of the real machine. In an image, that is a file of a bind mount. */
  isHostFile(path: string): boolean {
    if (this.root !== null) return this.root.isOnBindMount(path);
    if (!path.startsWith('/') || isOnPseudoFs(path) || this.synthetic.has(path)) return false;
    return !isBelow(this.place(path), this.folder);
  }

  /** Moves the directories of simulated programs below `/node`, so that disk faults affect them. */
  private toDiskPath(path: string): string {
    const folder = this.isShared && SIMULATED_DIRECTORIES.find((candidate) => isBelow(path, candidate));
    return folder && !isOnRealDisk(path, folder) ? onDisk(path) : path;
  }

  /** Returns the entry of a real directory that programs must not see, which is the directory of copy-on-write files, or null. */
  hiddenIn(folder: string): string | null {
    const { hasCopies, folder: copies } = this.copies;
    return hasCopies && dirname(copies) === folder ? basename(copies) : null;
  }

  /** Replaces the content of a synthetic file. */
  replace(path: string, content: string): void {
    outside(() => writeFileSync(this.synthetic.get(path)!, content));
  }

  /** Stores content that programs read in place of the file at `path`. Returns its path on the real disk. */
  substitute(path: string, content: Buffer): string {
    const file = join(this.folder, SYNTHETIC, path);
    outside(() => {
      if (existsSync(file) && readFileSync(file).equals(content)) return;
      mkdirSync(dirname(file), { recursive: true });
      // A running program may have mapped the previous content.
      removeFile(file);
      writeFileSync(file, content);
    });
    return file;
  }

  private writeSocketTable(path: string): void {
    const inode = (real: bigint) => this.inode(0n, real);
    this.replace(
      path,
      outside(() => socketTable(path, this.socketHolders(), inode)),
    );
  }

  /** Maps a virtual path below /proc to a real path. */
  private realProcPath(path: string): string {
    const [, id, rest = ''] = /^\/proc\/(\d+)(\/.*)?$/.exec(path) ?? [];
    if (isBelow(rest, '/net')) return this.place(`/proc${rest}`);
    if (id !== undefined) return outside(() => this.processes.real(Number(id), rest));
    if (STABLE_PROC_FILES.test(path)) return path;
    if (path === PROC || path === `${PROC}/`) outside(() => this.processes.showAll());
    return join(this.folder, SYNTHETIC, path);
  }

  /** Translates a real path to a virtual path. */
  seen(rawPath: string): string {
    // Remove the leading slashes that `padPath` adds to the path of a program.
    const path = rawPath.startsWith('//') ? rawPath.replace(/^\/+/, '/') : rawPath;
    if (this.root !== null) {
      const synthetic = join(this.folder, SYNTHETIC);
      if (isBelow(path, synthetic)) return path.slice(synthetic.length) || '/';
      return this.executables.nameOf(path) ?? this.root.seen(path) ?? path;
    }
    const folder = this.prefixes.find((candidate) => isBelow(path, candidate)) ?? '';
    const found = path.slice(folder.length) || '/';
    // Use the name that simulated programs use: `/data` instead of `/node/data`.
    const alias = this.isShared ? found.replace(/^\/node(?=\/)/, '') : found;
    if (this.toDiskPath(alias) === found && alias !== found) return alias;
    return folder !== this.folder ? this.host.view.seen(found) : found;
  }

  /**
   * Returns the virtual timestamps of a file. `realMtime` is in seconds since 1970. Files that Momus wrote for the run get its start
   * date.
   */
  timesOf(device: bigint, inode: bigint, realMtime: bigint): FileTimes {
    const time = this.initialTime(realMtime);
    return this.times.of(device, inode) ?? { accessed: time, modified: time, changed: time };
  }

  private initialTime(realMtime: bigint): FileTime {
    return { seconds: realMtime < this.realStart ? realMtime : this.date, nanos: 0n };
  }

  /** Maps a real inode to a deterministic virtual inode number. */
  inode(device: bigint, inode: bigint): number {
    const key = `${device}/${inode}`;
    const virtual = this.inodes.get(key) ?? ++this.lastInode;
    this.inodes.set(key, virtual);
    return virtual;
  }

  /** Records a new file. It gets a fresh virtual inode even if the real file system has reused the inode of a removed file. */
  created(stats: Pick<Stats, 'dev' | 'ino'>): void {
    this.inodes.delete(`${stats.dev}/${stats.ino}`);
    this.times.created(stats);
  }

  /** Records that restoring a snapshot has recreated these directories with new real inodes. They keep their virtual inode numbers. */
  recreated(pairs: readonly (readonly [before: Stats, after: Stats, path: string])[]): void {
    const numbers = pairs.map(([{ dev, ino }]) => this.inodes.get(`${dev}/${ino}`));
    for (const [i, [before, after, path]] of pairs.entries()) {
      this.copied(before, after);
      const attributes = this.attributes.of(before);
      if (attributes !== undefined) this.attributes.attach(path, after, attributes);
      if (numbers[i] !== undefined) this.inodes.set(`${after.dev}/${after.ino}`, numbers[i]);
    }
  }

  /** Like `created`, for a copy that keeps the timestamps of its original. */
  private copied(original: Stats, copy: Stats): void {
    this.inodes.delete(`${copy.dev}/${copy.ino}`);
    this.times.copied(original, copy);
  }
}
