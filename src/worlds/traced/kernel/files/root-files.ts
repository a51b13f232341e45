import {
  chmodSync,
  constants,
  copyFileSync,
  lstatSync,
  mkdirSync,
  readdirSync,
  readlinkSync,
  realpathSync,
  type Stats,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { dirname, join } from 'node:path';
import { removeTree } from '../../../../core/runtime/remove.ts';
import { type ChangeOfFile, Copies } from '../../disk/copies.ts';
import { lookAt } from '../../disk/look-at.ts';
import { CallError } from '../call-error.ts';
import { ERRNO } from '../errno.ts';
import { type FileOwners, ownedByRoot, ownersOfShared } from '../users/file-owners.ts';
import type { Ownership } from '../users/permissions.ts';
import type { MachineRoot, RootMount } from './machine-root.ts';
import { isBelow } from './paths.ts';

/** Devices that the real kernel has, too (`special-files.ts`). All others of a container are links and folders. */
const DEVICES = ['null', 'zero', 'full', 'random', 'urandom', 'tty'].map((name) => `/dev/${name}`);

const LINKS_IN_DEV = {
  fd: '/proc/self/fd',
  stdin: '/proc/self/fd/0',
  stdout: '/proc/self/fd/1',
  stderr: '/proc/self/fd/2',
  ptmx: 'pts/ptmx',
} as const;

/** Folders that each container has, whatever is in its image, and files whose content is made up for it. */
const FOLDERS = ['/proc', '/sys', '/dev', '/tmp', '/etc'] as const;
const FILES = ['/etc/hostname', '/etc/hosts', '/etc/resolv.conf'] as const;

/** Numbers of the devices on which files lie: that of the root, and the first of those for mounts. */
const DISK = 1;
const FIRST_MOUNT = 2;

/** Permissions of folders for temporary files: everybody makes some there, and removes only those. */
const OPEN_TO_ALL = 0o1777;

interface Mounted extends RootMount {
  /** The real folder with its files as they are now; null: they are on the disk of the machine, as copies of their originals. */
  readonly folder: string | null;
  /** The real file or folder from which copies are made. */
  readonly original: string;
}

export interface RootFilesOptions {
  readonly root: MachineRoot;
  /** Folder of the simulated disk. */
  readonly disk: string;
  /** Folder for files in memory, which a power loss empties. */
  readonly memory: string;
  /** Follows a path as programs see it, with what is mounted by then. */
  readonly follow: (path: string) => string;
  readonly owners: FileOwners;
  /** Called when there is a copy of a file, with the attributes of both. */
  readonly onCopy: (original: Stats, copy: Stats) => void;
}

/** The files of a machine that has an image as its root, with what is mounted there. All paths are without links, as programs see them. */
export class RootFiles {
  readonly root: MachineRoot;
  private readonly image: string;
  private readonly disk: string;
  private readonly memory: string;
  private readonly copies: Copies;
  /** Outer ones before inner ones. */
  private readonly mounts: Mounted[] = [];
  /** Makes the names that folders in memory have for what is mounted there. */
  private readonly namesInMemory: (() => void)[] = [];
  private readonly follow: (path: string) => string;
  private readonly owners: FileOwners;

  constructor({ root, disk, memory, follow, owners, onCopy }: RootFilesOptions) {
    this.root = root;
    this.image = realpathSync(root.folder);
    this.disk = disk;
    this.memory = memory;
    this.follow = follow;
    this.owners = owners;
    this.copies = new Copies(disk, {
      of: (path) => this.originalOf(path),
      onCopy: (path, original, copy) => {
        owners.keep(original, this.isBrought(path))(copy);
        onCopy(original, copy);
      },
    });
  }

  /** Puts everything in its place. To be called once, when paths can be followed. */
  begin(): void {
    const shared = { source: null, readOnly: false } as const;
    const hadTemporary = lookAt(this.place('/tmp')) !== null;
    for (const path of FOLDERS) this.make(path, true);
    if (!hadTemporary) this.noteNew(this.place('/tmp'), OPEN_TO_ALL);
    for (const path of FILES) this.make(path, false);
    this.mount({ target: '/dev', kind: 'memory', ...shared });
    this.fillDevices();
    this.mount({ target: '/dev/shm', kind: 'memory', ...shared });
    for (const one of this.root.mounts) this.mount(one);
  }

  /** Makes the folders in memory anew after a power loss. */
  lostPower(): void {
    for (const { folder, kind, target, ownership } of this.mounts)
      if (kind === 'memory') this.makeInMemory(folder!, target, ownership);
    this.fillDevices();
    for (const make of this.namesInMemory) make();
  }

  place(path: string): string {
    if (DEVICES.includes(path)) return path;
    const mount = this.mountAt(path);
    return mount?.folder ? join(mount.folder, path.slice(mount.target.length)) : this.copies.real(path);
  }

  /** Fails the call of a program where nothing can be changed. */
  change(path: string, how: ChangeOfFile): void {
    if (DEVICES.includes(path)) return;
    const mount = this.mountAt(path);
    if ((mount ?? this.root).readOnly && (how !== 'made' || lookAt(this.place(path)) === null))
      throw new CallError(ERRNO.EROFS);
    if (!mount?.folder) this.copies.change(path, how);
  }

  /** The path by which programs know a file of the real disk; null: it is none of theirs. */
  seen(real: string): string | null {
    let found: { readonly from: string; readonly to: string } | null = null;
    for (const { folder, original, target } of this.mounts) {
      const from = folder ?? original;
      if (isBelow(real, from) && from.length > (found?.from.length ?? 0)) found = { from, to: target };
    }
    for (const from of [this.disk, this.image])
      if (isBelow(real, from) && from.length > (found?.from.length ?? 0)) found = { from, to: '' };
    return found === null ? null : found.to + real.slice(found.from.length) || '/';
  }

  /** The device on which a file lies, as programs see its number. */
  deviceOf(path: string): number {
    const mount = this.mountAt(path);
    return mount === undefined ? DISK : FIRST_MOUNT + this.mounts.indexOf(mount);
  }

  /** The owners of files at a path: machines that share a folder have these in common, too. */
  ownersAt(path: string): FileOwners {
    return this.isCommon(path) ? ownersOfShared(this.mountAt(path)!.original) : this.owners;
  }

  /** Whether a path leads to files that other machines change, too. */
  isCommon(path: string): boolean {
    return this.mountAt(path)?.kind === 'shared';
  }

  /** Whether a path leads to files of the real machine that are mounted. */
  isBrought(path: string): boolean {
    const { source = null, kind } = this.mountAt(path) ?? {};
    return source !== null && kind !== 'shared';
  }

  /** Whether something is mounted at a path: its name can't be taken away. */
  isMount(path: string): boolean {
    return this.mounts.some(({ target }) => target === path);
  }

  /** The mounts with the numbers of their devices, that of the root included. */
  get table(): readonly (Pick<RootMount, 'target' | 'kind' | 'readOnly'> & { readonly device: number })[] {
    return [
      { target: '/', kind: 'disk', readOnly: this.root.readOnly, device: DISK },
      ...this.mounts.map((mount, i) => ({ ...mount, device: FIRST_MOUNT + i })),
    ];
  }

  private mountAt(path: string): Mounted | undefined {
    return this.mounts.findLast(({ target }) => isBelow(path, target));
  }

  private originalOf(path: string): string {
    const mount = this.mountAt(path);
    return mount === undefined
      ? `${this.image}${path === '/' ? '' : path}`
      : mount.original + path.slice(mount.target.length);
  }

  private mount(mount: RootMount): void {
    const { kind, source } = mount;
    const target = this.follow(mount.target);
    if (kind === 'own') {
      this.link(target, source!);
      return;
    }
    const original = source === null ? this.contentOf(mount, target) : realpathSync(source);
    const isCovering = source !== null || original !== this.originalOf(target);
    const isFolder = source === null || lstatSync(original).isDirectory();
    let folder: string | null = null;
    if (kind === 'shared') {
      folder = original;
      this.giveShared(mount, target, original);
    }
    if (kind === 'memory') {
      folder = join(this.memory, String(this.mounts.length));
      this.makeInMemory(folder, target, mount.ownership);
    }
    if (mount.owners !== undefined) this.owners.mount(original, mount.owners);
    this.make(target, isFolder);
    this.mounts.push({ ...mount, target, original, folder });
    if (isCovering && kind === 'disk') this.copies.lead(target);
  }

  /** The real directory with the first content of a mount that has no source. */
  private contentOf({ content, ownership, target: inImage }: RootMount, target: string): string {
    if (content === undefined) return this.originalOf(target);
    const original = join(this.image, inImage);
    const about = lookAt(original);
    if (content === 'image' && about?.isDirectory()) return original;
    const empty = join(dirname(this.memory), 'empty', String(this.mounts.length));
    mkdirSync(empty, { recursive: true });
    const made = lstatSync(empty);
    this.owners.created(
      made,
      about?.isDirectory() ? this.owners.of(about) : (ownership ?? ownedByRoot(made)),
    );
    return empty;
  }

  /** Lets a path lead to what the machine has elsewhere. */
  private link(path: string, to: string): void {
    this.make(dirname(path), true);
    if (this.mountAt(path)?.folder) removeTree(this.place(path));
    else this.copies.clear(path);
    const real = this.place(path);
    const make = () => {
      symlinkSync(to, real);
      this.noteNew(real);
    };
    make();
    if (this.mountAt(path)?.kind === 'memory') this.namesInMemory.push(make);
  }

  /** A new volume belongs to whom the image gives the folder in its place. */
  private giveShared(
    { content, ownership, target: inImage }: RootMount,
    target: string,
    folder: string,
  ): void {
    const original = content === undefined ? this.place(target) : join(this.image, inImage);
    const about = lookAt(original);
    const owners = ownersOfShared(folder);
    const volume = lstatSync(folder);
    const owner = about === null ? ownership : this.owners.of(about);
    if (owner !== undefined && !owners.knows(volume)) owners.created(volume, owner);
    const hasFiles = (path: string) => readdirSync(path).length > 0;
    if (content === 'image' && about?.isDirectory() && hasFiles(original) && !hasFiles(folder))
      this.fill(folder, original, owners);
  }

  /** Copies a directory of the image into a shared volume, and records the owners of the copies. */
  private fill(folder: string, original: string, owners: FileOwners): void {
    owners.created(lstatSync(folder), this.owners.of(lstatSync(original)));
    for (const name of readdirSync(original).sort()) {
      const [from, to] = [join(original, name), join(folder, name)];
      const about = lstatSync(from);
      if (about.isDirectory()) {
        mkdirSync(to);
        this.fill(to, from, owners);
        continue;
      }
      if (about.isSymbolicLink()) symlinkSync(readlinkSync(from), to);
      else if (about.isFile()) {
        copyFileSync(from, to, constants.COPYFILE_FICLONE);
        chmodSync(to, (about.mode & 0o777) | 0o600);
      } else continue;
      owners.created(lstatSync(to), this.owners.of(about));
    }
  }

  /** Makes what the image lacks, with the folders above it. */
  private make(path: string, isFolder: boolean): void {
    if (path === '/' || lookAt(this.place(path)) !== null) return;
    this.make(dirname(path), true);
    const mount = this.mountAt(path);
    if (!mount?.folder) this.copies.change(path, 'made');
    const real = this.place(path);
    const make = () => {
      if (isFolder) mkdirSync(real);
      else writeFileSync(real, '');
      this.noteNew(real);
    };
    make();
    if (mount?.kind === 'memory') this.namesInMemory.push(make);
  }

  private fillDevices(): void {
    const folder = this.place('/dev');
    for (const path of DEVICES) writeFileSync(join(folder, path.slice('/dev/'.length)), '');
    for (const [name, target] of Object.entries(LINKS_IN_DEV)) symlinkSync(target, join(folder, name));
    for (const name of ['shm', 'pts', 'mqueue']) mkdirSync(join(folder, name));
    for (const name of readdirSync(folder)) this.noteNew(join(folder, name));
  }

  /** Everybody may write to such a folder, as containers have it, but for that of the devices. */
  private makeInMemory(folder: string, target: string, ownership?: Ownership): void {
    mkdirSync(folder, { recursive: true });
    if (ownership === undefined) this.noteNew(folder, target === '/dev' ? undefined : OPEN_TO_ALL);
    else this.owners.created(lstatSync(folder), ownership);
  }

  /** Notes that a file is root's: it may have the inode of one that a power loss has taken. */
  private noteNew(path: string, mode?: number): void {
    const about = lstatSync(path);
    const usual = ownedByRoot(about);
    this.owners.created(about, { ...usual, mode: mode ?? usual.mode });
  }
}
