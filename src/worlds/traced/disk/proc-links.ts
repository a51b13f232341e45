import { readlinkSync, type Stats } from 'node:fs';
import type { Tracee } from '../trace/tracee.ts';

/** The maximum number of cached descriptor links. */
const MAX_FILES = 1_000;

/**
 * Caches the targets of the links `/proc/TID/cwd`, which every relative path needs, and `/proc/TID/fd/N`, which every write and sync
 * needs. Programs close descriptors without a ptrace stop, so a cached target is valid only while the inode is the same.
 */
export class ProcLinks {
  private readonly isStable: (path: string) => boolean;
  private readonly files = new Map<string, { readonly stats: Stats; readonly target: string }>();
  private directories = new WeakMap<object, string>();

  /** `isStable` tests whether a real path is cacheable, meaning that every change to it leads to a call of `clear`. */
  constructor(isStable: (path: string) => boolean) {
    this.isStable = (path) => isStable(path) && !path.endsWith(' (deleted)');
  }

  /** The working directory of a thread, on the real disk. */
  workingDirectory(tracee: Pick<Tracee, 'tid'>): string {
    const cached = this.directories.get(tracee);
    if (cached !== undefined) return cached;
    const target = readlinkSync(`/proc/${tracee.tid}/cwd`);
    if (this.isStable(target)) this.directories.set(tracee, target);
    return target;
  }

  /** The target of a descriptor link. `stats` must be the file's current attributes. */
  target(link: string, stats: Stats): string {
    const cached = this.files.get(link);
    if (cached?.stats.ino === stats.ino && cached.stats.dev === stats.dev) return cached.target;
    const target = readlinkSync(link);
    if (this.files.size === MAX_FILES) this.files.clear();
    // With several hard links, the inode does not determine the target.
    if (stats.nlink === 1 && this.isStable(target)) this.files.set(link, { stats, target });
    return target;
  }

  /** Invalidates the cache. Call it when any name or working directory changes. */
  clear(): void {
    this.files.clear();
    this.directories = new WeakMap();
  }
}
