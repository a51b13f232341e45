import { existsSync, mkdirSync, readFileSync, type Stats, writeFileSync } from 'node:fs';
import { basename, dirname, join, normalize } from 'node:path';
import { outside } from '../../../../core/determinism/thread-state.ts';
import { removeFile } from '../../../../core/runtime/remove.ts';
import { LINES_FILE } from '../../../../core/world/program-lines.ts';
import { type ChangeOfFile, Copies } from '../../disk/copies.ts';
import { type Executable, Executables } from '../../disk/executables.ts';
import { ProcLinks } from '../../disk/proc-links.ts';
import { CallError } from '../call-error.ts';
import { ERRNO } from '../errno.ts';
import { credentialsOf } from '../users/credentials.ts';
import { FileOwners, ownedByRoot, type RealFile } from '../users/file-owners.ts';
import type { Ownership } from '../users/permissions.ts';
import { type FileTime, type FileTimes, TimesOfFiles } from './file-times.ts';
import type { MachineRoot } from './machine-root.ts';
import { mountTables, REAL_MOUNTS } from './mount-tables.ts';
import {
  FOLDERS_OF_SIMULATED,
  isKernels,
  isOfRealDisk,
  isOwn,
  OWN_FOLDERS,
  onDisk,
} from './own-directories.ts';
import { filesInRoot, NEW_NAME, ownFiles, SHARED_MEMORY } from './own-files.ts';
import { type Following, type FoundPath, isBelow, Paths } from './paths.ts';
import { MADE_UP_INIT, ProcessFiles, type ShownProcess } from './process-files.ts';
import { RootFiles } from './root-files.ts';
import { SOCKET_TABLES, type SocketHolder, socketTable } from './socket-tables.ts';

/** Subfolder for the files whose content Momus makes up for a machine, such as `/proc/meminfo`. */
const OWN = 'own';

const PROCESSES = '/proc';
const MOUNTS = '/proc/mounts';

const MEMORY_FOLDER = '/dev/shm';

/** Numbers of devices. */
const DISK = 1;
const MEMORY = 2;

/** Devices and their counters. */
const SYSTEM = '/sys';

/** Settings of the real kernel. */
const SETTINGS = '/proc/sys';

/** Files of the real kernel that stay the same while it runs, which programs may see. All others in /proc are made up for their machine. */
const STEADY = /^\/proc\/(cmdline|devices|filesystems|sys(?!\/net\/ipv\d\/(conf|neigh))|version)(\/|$)/;

export interface MachineFilesOptions {
  /** Empty at first. */
  readonly folder: string;
  readonly name: string;
  readonly address: string;
  /** The date when the run begins, ms since 1970. */
  readonly date: number;
  /** The date now. */
  readonly now: () => FileTime;
  /** Whether simulated programs share them, whose folders are `/data` and `/home`. */
  readonly isShared?: boolean | undefined;
  /** The image that it has as its root; absent: it sees the files of the real machine. */
  readonly root?: MachineRoot | undefined;
  /** Default: 1. */
  readonly cores?: number | undefined;
}

/** Where the files of a machine lie on the real disk. All others are those of the real machine, until it changes them. */
export class MachineFiles {
  readonly folder: string;
  private readonly copies: Copies;
  /** The real directories that correspond to the root directory, the most specific first. */
  private readonly prefixes: readonly string[];
  private readonly isShared: boolean;
  private readonly own: ReadonlyMap<string, string>;
  private readonly inodes = new Map<string, number>();
  private lastInode = 0;
  private readonly began = BigInt(Math.floor(outside(() => Date.now()) / 1e3)) - 1n;
  private readonly date: bigint;
  readonly processes: ProcessFiles;
  private readonly paths: Paths;
  readonly links: ProcLinks;
  private readonly root: RootFiles | null;
  private readonly executables: Executables;
  /** The owners of its files. Null: there is one user, as which all programs run, and the real kernel alone decides what that may do. */
  readonly owners: FileOwners | null;
  /** Times of the files that the run has changed. */
  readonly times: TimesOfFiles;
  /** Functions to call when the machine is gone, before its folder is removed. */
  readonly atEnd: (() => void)[] = [];
  /** Makes the content of its table of shared memory. */
  sharedMemory = (): string => '';
  /** Draws a name of version 4. */
  newName = (): string => '';
  private readonly holders: () => Iterable<SocketHolder>;

  /** `processes`: those that live. */
  constructor(
    { folder, name, address, date, now, isShared, root, cores = 1 }: MachineFilesOptions,
    processes: () => Iterable<ShownProcess & SocketHolder>,
  ) {
    this.folder = folder;
    this.isShared = isShared ?? false;
    this.times = new TimesOfFiles(now, (written) => this.timeBefore(written));
    // On the machine's simulated disk, so that its faults hit the copies, too.
    this.copies = new Copies(join(folder, 'node/.copies'));
    this.prefixes = [this.copies.folder, join(folder, OWN), folder];
    this.processes = new ProcessFiles(join(folder, OWN, PROCESSES), processes, (path) => this.seen(path));
    this.holders = processes;
    this.date = BigInt(date) / 1_000n;
    const files = Object.entries({
      ...(root ? filesInRoot(root.hostname, address, cores) : ownFiles(name, address, this.isShared, cores)),
      ...root?.settings,
      [MOUNTS]: REAL_MOUNTS.mounts,
    });
    this.own = new Map(files.map(([path]) => [path, join(folder, OWN, path)]));
    outside(() => {
      const folders = this.isShared ? [...OWN_FOLDERS, ...FOLDERS_OF_SIMULATED.map(onDisk)] : OWN_FOLDERS;
      for (const path of folders) mkdirSync(join(folder, path), { recursive: true });
      for (const [path, content] of files) {
        const file = this.own.get(path)!;
        mkdirSync(dirname(file), { recursive: true });
        writeFileSync(file, content);
      }
    });
    this.paths = new Paths(
      // The files of all processes are written for who looks at their folder, and not for who only passes it.
      (path) => (path === PROCESSES ? join(folder, OWN, PROCESSES) : this.place(path)),
      (path) => this.seen(path),
      root !== undefined,
      (path) => this.isCommon(path),
    );
    const isOfMachine = (real: string) => isBelow(real, folder);
    this.executables = new Executables(join(folder, 'programs'), isOfMachine);
    const disk = join(folder, 'node');
    this.links = new ProcLinks((real) => !root && isBelow(real, disk) && !isBelow(real, this.copies.folder));
    const follow = (path: string) => this.find(path, { last: true }).path;
    const owners = root === undefined ? null : outside(() => new FileOwners(root));
    this.owners = owners;
    const memory = join(folder, 'memory');
    const onCopy = (original: Stats, copy: Stats) => this.copied(original, copy);
    this.root =
      root === undefined || owners === null
        ? null
        : outside(() => new RootFiles({ root, disk, memory, follow, owners, onCopy }));
    if (this.root !== null) this.beginRoot(this.root);
  }

  private beginRoot(root: RootFiles): void {
    outside(() => root.begin());
    this.processes.init = { ...MADE_UP_INIT, credentials: credentialsOf(0, 0) };
    this.processes.mounts = mountTables(root.table);
    this.replace(MOUNTS, this.processes.mounts.mounts);
  }

  /** Whether the machine has an image as its root. */
  get hasRoot(): boolean {
    return this.root !== null;
  }

  /** To whom a file belongs. `path`: one without links, as programs see it. Only for machines with users. */
  ownershipOf(path: string, file: RealFile): Ownership {
    if (path === LINES_FILE) return { user: 0, group: 0, mode: 0o666 };
    const owners = this.ownersAt(path);
    const isMadeUp = this.own.has(path) || isBelow(path, SYSTEM);
    return isMadeUp && !owners.knows(file) ? ownedByRoot(file) : owners.of(file, this.root!.isBrought(path));
  }

  /** Whether a path leads to files that other machines change, too. */
  isCommon(path: string): boolean {
    return this.root?.isCommon(path) ?? false;
  }

  /** The owners of files at a path. Only for machines with users. */
  ownersAt(path: string): FileOwners {
    return this.root!.ownersAt(path);
  }

  /** Finds what the real kernel is to run for a program of an image. `path`: one without links. `called`: the one by which it was called. */
  executable(path: string, called: string): Executable {
    const program = { path, called: normalize(called), real: this.place(path) };
    return outside(() => this.executables.find(program, (name) => this.realTarget(name)));
  }

  /** To be called after a power loss. */
  lostPower(): void {
    this.renamed();
    this.root?.lostPower();
  }

  /** The text of a link, as programs see it. `path`: where it is. */
  textOfLink(path: string, link: string): string {
    return this.paths.textOf(path, link);
  }

  /** The text on the real disk of a link that a program makes. */
  contentOfLink(link: string): string {
    return link.startsWith('/') && this.root === null ? this.place(link) : link;
  }

  /** The number of the device on which a file lies: databases look whether it is memory, and then neither write nor sync their files as they do on a disk. */
  deviceOf(path: string): number {
    if (this.root !== null) return this.root.deviceOf(path);
    return isBelow(path, MEMORY_FOLDER) ? MEMORY : DISK;
  }

  /** The error of a call that would take these names away, or give a file a name on another device; null: it may. */
  refusal(paths: readonly string[], removes: boolean): number | null {
    const { root } = this;
    if (root === null) return null;
    if (removes && paths.some((path) => root.isMount(path))) return ERRNO.EBUSY;
    return new Set(paths.map((path) => root.deviceOf(path))).size > 1 ? ERRNO.EXDEV : null;
  }

  /** Follows a path as its programs see it. */
  find(path: string, how: Following = {}): FoundPath {
    const found = outside(() => this.paths.find(path, how));
    if (found.path === PROCESSES) this.place(PROCESSES);
    return found;
  }

  /** The path on the real disk of a file, from the path by which programs know it. */
  real(path: string): string {
    return this.find(path).real;
  }

  /** As `real`; where there is a link at the end of the path, what that leads to. */
  realTarget(path: string): string {
    return this.find(path, { last: true }).real;
  }

  /** Owners of folders on the ways of paths, by the paths that programs see. To be emptied when one changes. */
  get folderOwners(): Map<string, Ownership> {
    return this.paths.owners;
  }

  /** To be called when the names of files have changed: those at these paths, or any. */
  renamed(...paths: readonly string[]): void {
    this.links.clear();
    if (paths.length === 0) this.paths.forgetAll();
    for (const path of paths) this.paths.forget(path);
  }

  /** Where a file lies on the real disk. `path`: one without links. */
  place(given: string): string {
    const path = this.shared(given);
    const own = this.own.get(path);
    if (own !== undefined) {
      if (SOCKET_TABLES.includes(path)) this.writeSocketTable(path);
      if (path === NEW_NAME) this.replace(path, `${this.newName()}\n`);
      if (path === SHARED_MEMORY) this.replace(path, this.sharedMemory());
      return own;
    }
    if (isBelow(path, PROCESSES)) return this.realProcess(path);
    if (isBelow(path, SYSTEM)) return join(this.folder, OWN, path);
    if (this.root !== null) return outside(() => this.root!.place(path));
    if (isOwn(path)) return `${this.folder}${path}`;
    return isKernels(path) ? path : outside(() => this.copies.real(path));
  }

  /** To be called before something is made or changed at this path: copies it, so that the real disk stays as it is. */
  change(given: string, how: ChangeOfFile = 'changed'): void {
    try {
      this.copy(given, how);
    } catch (error) {
      // A file of another user, who alone may read it.
      throw (error as NodeJS.ErrnoException).code === 'EACCES' ? new CallError(ERRNO.EACCES) : error;
    }
  }

  private copy(given: string, how: ChangeOfFile): void {
    const path = this.shared(this.find(given).path);
    if (this.root !== null) {
      // As in a container. Its root would change them for the whole machine where root runs Momus.
      if (isBelow(path, SETTINGS)) throw new CallError(ERRNO.EROFS);
      if (!this.own.has(path) && !isBelow(path, PROCESSES) && !isBelow(path, SYSTEM))
        this.root.change(path, how);
      return;
    }
    if (this.own.has(path) || isOwn(path)) return;
    // An ordinary user may not change them. Root, if it runs Momus, would do so for the whole machine.
    if (isBelow(path, SETTINGS)) throw new CallError(ERRNO.EACCES);
    if (!isKernels(path)) this.copies.change(path, how);
  }

  /** Simulated programs have folders that are not below `/node`: there they lie on the disk that faults hit. */
  private shared(path: string): string {
    const folder = this.isShared && FOLDERS_OF_SIMULATED.find((one) => isBelow(path, one));
    return folder && !isOfRealDisk(path, folder) ? onDisk(path) : path;
  }

  /** The name in a folder of the real disk under which the machine keeps its copies, and which programs don't see; null: there is none. */
  hiddenIn(folder: string): string | null {
    const { areAny, folder: copies } = this.copies;
    return areAny && dirname(copies) === folder ? basename(copies) : null;
  }

  /** Writes one of the files whose content is made up. */
  replace(path: string, content: string): void {
    outside(() => writeFileSync(this.own.get(path)!, content));
  }

  /** Stores content that programs read in place of the file at `path`. Returns its path on the real disk. */
  substitute(path: string, content: Buffer): string {
    const file = join(this.folder, OWN, path);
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
      outside(() => socketTable(path, this.holders(), inode)),
    );
  }

  /** Paths below /proc: files about the machine, and about its processes. */
  private realProcess(path: string): string {
    const [, id, rest = ''] = /^\/proc\/(\d+)(\/.*)?$/.exec(path) ?? [];
    if (isBelow(rest, '/net')) return this.place(`/proc${rest}`);
    if (id !== undefined) return outside(() => this.processes.real(Number(id), rest));
    if (STEADY.test(path)) return path;
    if (path === PROCESSES || path === `${PROCESSES}/`) outside(() => this.processes.showAll());
    return join(this.folder, OWN, path);
  }

  /** The path by which programs know a file, from its path on the real disk. */
  seen(path: string): string {
    if (this.root !== null) {
      const own = join(this.folder, OWN);
      if (isBelow(path, own)) return path.slice(own.length) || '/';
      return this.executables.nameOf(path) ?? this.root.seen(path) ?? path;
    }
    const folder = this.prefixes.find((one) => isBelow(path, one)) ?? '';
    const found = path.slice(folder.length) || '/';
    // Where simulated programs have a shorter name for it, all use that.
    const short = this.isShared ? found.replace(/^\/node(?=\/)/, '') : found;
    return this.shared(short) === found ? short : found;
  }

  /** The times of a file. `written`: when it changed by the real clock, s since 1970. Files that Momus has written for the run get the date when the run begins. */
  timesOf(device: bigint, inode: bigint, written: bigint): FileTimes {
    const time = this.timeBefore(written);
    return this.times.of(device, inode) ?? { accessed: time, modified: time, changed: time };
  }

  private timeBefore(written: bigint): FileTime {
    return { seconds: written < this.began ? written : this.date, nanos: 0n };
  }

  /** A number for a file that does not depend on where the real disk had room for it. */
  inode(device: bigint, inode: bigint): number {
    const key = `${device}/${inode}`;
    const known = this.inodes.get(key) ?? ++this.lastInode;
    this.inodes.set(key, known);
    return known;
  }

  /** Notes that a file is new. It gets a number of its own, even where the real disk gives it that of a removed one. */
  created(about: Pick<Stats, 'dev' | 'ino'>): void {
    this.inodes.delete(`${about.dev}/${about.ino}`);
    this.times.created(about);
  }

  /** Notes that a snapshot has created these directories again, with other real inodes. They keep their numbers. */
  recreated(pairs: readonly (readonly [before: Stats, after: Stats])[]): void {
    const numbers = pairs.map(([{ dev, ino }]) => this.inodes.get(`${dev}/${ino}`));
    for (const [i, [before, after]] of pairs.entries()) {
      this.copied(before, after);
      if (numbers[i] !== undefined) this.inodes.set(`${after.dev}/${after.ino}`, numbers[i]);
    }
  }

  /** As `created`, for the copy of a file, which keeps the times of that. */
  private copied(original: Stats, copy: Stats): void {
    this.inodes.delete(`${copy.dev}/${copy.ino}`);
    this.times.copied(original, copy);
  }
}
