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
import { Copies, type FileChangeKind } from '../../disk/copies.ts';
import { tryLstat } from '../../disk/real-files.ts';
import { CallError } from '../call-error.ts';
import { ERRNO } from '../errno.ts';
import { type FileOwners, ownedByRoot, ownersOfShared } from '../users/file-owners.ts';
import type { Ownership } from '../users/permissions.ts';
import type { MachineRoot, RootMount } from './machine-root.ts';
import { isBelow } from './paths.ts';

/** Devices that map to the real devices (`special-files.ts`). The rest of a container's /dev is symlinks and directories. */
const DEVICES = ['null', 'zero', 'full', 'random', 'urandom', 'tty'].map((name) => `/dev/${name}`);

const LINKS_IN_DEV = {
  fd: '/proc/self/fd',
  stdin: '/proc/self/fd/0',
  stdout: '/proc/self/fd/1',
  stderr: '/proc/self/fd/2',
  ptmx: 'pts/ptmx',
} as const;

/** Directories and synthetic files that every container has, even if its image lacks them. */
const STANDARD_DIRECTORIES = ['/proc', '/sys', '/dev', '/tmp', '/etc'] as const;
const STANDARD_FILES = ['/etc/hostname', '/etc/hosts', '/etc/resolv.conf'] as const;

/** Virtual device numbers of the root file system and of the first mount. */
const ROOT_DEVICE = 1;
const FIRST_MOUNT_DEVICE = 2;

/** The mode of temporary directories: world-writable, with the sticky bit. */
const OPEN_TO_ALL = 0o1777;

interface Mounted extends RootMount {
  /** The real directory with the mount's current files, or null if they are copy-on-write files on the simulated disk. */
  readonly folder: string | null;
  /** The real file or directory from which copies are made. */
  readonly original: string;
}

export interface RootFilesOptions {
  readonly root: MachineRoot;
  /** The real directory of the simulated disk. */
  readonly disk: string;
  /** The real directory for tmpfs mounts, which a power loss empties. */
  readonly memory: string;
  /** Resolves a virtual path through the mounts made so far. */
  readonly follow: (path: string) => string;
  readonly owners: FileOwners;
  /** Called after a file is copied on write. */
  readonly onCopy: (original: Stats, copy: Stats) => void;
}

/** The file system of a machine whose root is an image, including its mounts. Virtual paths passed to this class must be resolved. */
export class RootFiles {
  readonly root: MachineRoot;
  private readonly image: string;
  private readonly disk: string;
  private readonly memory: string;
  private readonly copies: Copies;
  /** Ordered so that outer mounts precede inner mounts. */
  private readonly mounts: Mounted[] = [];
  /** Functions that recreate the mount points inside tmpfs mounts after a power loss. */
  private readonly tmpfsMountPoints: (() => void)[] = [];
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
        owners.save(original, this.isOnBindMount(path))(copy);
        onCopy(original, copy);
      },
    });
  }

  /** Creates the standard directories and the mounts. Call this once, as soon as the `follow` option can resolve paths. */
  begin(): void {
    const shared = { source: null, readOnly: false } as const;
    const hadTmp = tryLstat(this.place('/tmp')) !== null;
    for (const path of STANDARD_DIRECTORIES) this.make(path, true);
    if (!hadTmp) this.recordRootOwned(this.place('/tmp'), OPEN_TO_ALL);
    for (const path of STANDARD_FILES) this.make(path, false);
    this.mount({ target: '/dev', kind: 'memory', ...shared });
    this.fillDevices();
    this.mount({ target: '/dev/shm', kind: 'memory', ...shared });
    for (const mount of this.root.mounts) this.mount(mount);
  }

  /** Recreates the tmpfs mounts after a power loss. */
  lostPower(): void {
    for (const { folder, kind, target, ownership } of this.mounts)
      if (kind === 'memory') this.createTmpfs(folder!, target, ownership);
    this.fillDevices();
    for (const make of this.tmpfsMountPoints) make();
  }

  place(path: string): string {
    if (DEVICES.includes(path)) return path;
    const mount = this.mountAt(path);
    return mount?.folder ? join(mount.folder, path.slice(mount.target.length)) : this.copies.real(path);
  }

  /** Copies a file on write, or fails the call with EROFS on a read-only mount. */
  change(path: string, how: FileChangeKind): void {
    if (DEVICES.includes(path)) return;
    const mount = this.mountAt(path);
    if ((mount ?? this.root).readOnly && (how !== 'made' || tryLstat(this.place(path)) === null))
      throw new CallError(ERRNO.EROFS);
    if (!mount?.folder) this.copies.change(path, how);
  }

  /** Translates a real path to a virtual path. Returns null if the file is outside this file system. */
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

  /** The virtual device number of a file. */
  deviceOf(path: string): number {
    const mount = this.mountAt(path);
    return mount === undefined ? ROOT_DEVICE : FIRST_MOUNT_DEVICE + this.mounts.indexOf(mount);
  }

  /** The ownership table that covers a path. Machines that share a volume also share its table. */
  ownersAt(path: string): FileOwners {
    return this.isOnSharedVolume(path) ? ownersOfShared(this.mountAt(path)!.original) : this.owners;
  }

  /** Whether a path is on a volume that is shared with other machines. */
  isOnSharedVolume(path: string): boolean {
    return this.mountAt(path)?.kind === 'shared';
  }

  /** Whether a path is on a bind mount of the real machine's files. */
  isOnBindMount(path: string): boolean {
    const { source = null, kind } = this.mountAt(path) ?? {};
    return source !== null && kind !== 'shared';
  }

  /** Whether a path is a mount point, which cannot be removed or renamed. */
  isMount(path: string): boolean {
    return this.mounts.some(({ target }) => target === path);
  }

  /** All mounts, including the root, with their device numbers. */
  get table(): readonly (Pick<RootMount, 'target' | 'kind' | 'readOnly'> & { readonly device: number })[] {
    return [
      { target: '/', kind: 'disk', readOnly: this.root.readOnly, device: ROOT_DEVICE },
      ...this.mounts.map((mount, i) => ({ ...mount, device: FIRST_MOUNT_DEVICE + i })),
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
    const original = source === null ? this.initialContentOf(mount, target) : realpathSync(source);
    const isCovering = source !== null || original !== this.originalOf(target);
    const isDirectory = source === null || lstatSync(original).isDirectory();
    let folder: string | null = null;
    if (kind === 'shared') {
      folder = original;
      this.initSharedVolume(mount, target, original);
    }
    if (kind === 'memory') {
      folder = join(this.memory, String(this.mounts.length));
      this.createTmpfs(folder, target, mount.ownership);
    }
    if (mount.owners !== undefined) this.owners.mount(original, mount.owners);
    this.make(target, isDirectory);
    this.mounts.push({ ...mount, target, original, folder });
    if (isCovering && kind === 'disk') this.copies.redirectToOriginal(target);
  }

  /** Returns the real directory with the initial content of a mount that has no source. */
  private initialContentOf({ content, ownership, target: inImage }: RootMount, target: string): string {
    if (content === undefined) return this.originalOf(target);
    const original = join(this.image, inImage);
    const stats = tryLstat(original);
    if (content === 'image' && stats?.isDirectory()) return original;
    const empty = join(dirname(this.memory), 'empty', String(this.mounts.length));
    mkdirSync(empty, { recursive: true });
    const emptyStats = lstatSync(empty);
    this.owners.created(
      emptyStats,
      stats?.isDirectory() ? this.owners.of(stats) : (ownership ?? ownedByRoot(emptyStats)),
    );
    return empty;
  }

  /** Replaces `path` with a symlink to the virtual path `to`. */
  private link(path: string, to: string): void {
    this.make(dirname(path), true);
    if (this.mountAt(path)?.folder) removeTree(this.place(path));
    else this.copies.clear(path);
    const real = this.place(path);
    const make = () => {
      symlinkSync(to, real);
      this.recordRootOwned(real);
    };
    make();
    if (this.mountAt(path)?.kind === 'memory') this.tmpfsMountPoints.push(make);
  }

  /** Initializes a shared volume. A new volume takes its owner, and possibly its content, from the image's directory at the mount point. */
  private initSharedVolume(
    { content, ownership, target: inImage }: RootMount,
    target: string,
    folder: string,
  ): void {
    const original = content === undefined ? this.place(target) : join(this.image, inImage);
    const stats = tryLstat(original);
    const owners = ownersOfShared(folder);
    const volume = lstatSync(folder);
    const owner = stats === null ? ownership : this.owners.of(stats);
    if (owner !== undefined && !owners.knows(volume)) owners.created(volume, owner);
    const hasFiles = (path: string) => readdirSync(path).length > 0;
    if (content === 'image' && stats?.isDirectory() && hasFiles(original) && !hasFiles(folder))
      this.fill(folder, original, owners);
  }

  /** Copies a directory of the image into a shared volume, and records the owners of the copies. */
  private fill(folder: string, original: string, owners: FileOwners): void {
    owners.created(lstatSync(folder), this.owners.of(lstatSync(original)));
    for (const name of readdirSync(original).sort()) {
      const [from, to] = [join(original, name), join(folder, name)];
      const stats = lstatSync(from);
      if (stats.isDirectory()) {
        mkdirSync(to);
        this.fill(to, from, owners);
        continue;
      }
      if (stats.isSymbolicLink()) symlinkSync(readlinkSync(from), to);
      else if (stats.isFile()) {
        copyFileSync(from, to, constants.COPYFILE_FICLONE);
        chmodSync(to, (stats.mode & 0o777) | 0o600);
      } else continue;
      owners.created(lstatSync(to), this.owners.of(stats));
    }
  }

  /** Creates a file or directory, and its parents, unless it exists. */
  private make(path: string, isDirectory: boolean): void {
    if (path === '/' || tryLstat(this.place(path)) !== null) return;
    this.make(dirname(path), true);
    const mount = this.mountAt(path);
    if (!mount?.folder) this.copies.change(path, 'made');
    const real = this.place(path);
    const make = () => {
      if (isDirectory) mkdirSync(real);
      else writeFileSync(real, '');
      this.recordRootOwned(real);
    };
    make();
    if (mount?.kind === 'memory') this.tmpfsMountPoints.push(make);
  }

  private fillDevices(): void {
    const folder = this.place('/dev');
    for (const path of DEVICES) writeFileSync(join(folder, path.slice('/dev/'.length)), '');
    for (const [name, target] of Object.entries(LINKS_IN_DEV)) symlinkSync(target, join(folder, name));
    for (const name of ['shm', 'pts', 'mqueue']) mkdirSync(join(folder, name));
    for (const name of readdirSync(folder)) this.recordRootOwned(join(folder, name));
  }

  /** Creates the directory of a tmpfs mount. As in a container, it is world-writable by default, except for /dev. */
  private createTmpfs(folder: string, target: string, ownership?: Ownership): void {
    mkdirSync(folder, { recursive: true });
    if (ownership === undefined) this.recordRootOwned(folder, target === '/dev' ? undefined : OPEN_TO_ALL);
    else this.owners.created(lstatSync(folder), ownership);
  }

  /** Records a new file as owned by root. It may have reused the inode of a file that a power loss removed. */
  private recordRootOwned(path: string, mode?: number): void {
    const stats = lstatSync(path);
    const defaults = ownedByRoot(stats);
    this.owners.created(stats, { ...defaults, mode: mode ?? defaults.mode });
  }
}
