import { readlinkSync, type Stats } from 'node:fs';
import type { Tracee } from '../trace/tracee.ts';

/** The most descriptors whose targets are cached. */
const MAX_FILES = 1_000;

/**
 * Caches the targets of the links `/proc/TID/cwd` and `/proc/TID/fd/N`. Every relative path needs the first, and every write and sync
 * the second. Programs close descriptors without a stop, so a cached target is valid only for the same inode.
 */
export class ProcLinks {
  private readonly isStable: (path: string) => boolean;
  private readonly files = new Map<string, { readonly about: Stats; readonly target: string }>();
  private directories = new WeakMap<object, string>();

  /** `isStable`: whether `clear` is called whenever this real path changes its meaning. */
  constructor(isStable: (path: string) => boolean) {
    this.isStable = (path) => isStable(path) && !path.endsWith(' (deleted)');
  }

  /** The working directory of a thread, on the real disk. */
  workingDirectory(tracee: Pick<Tracee, 'tid'>): string {
    const known = this.directories.get(tracee);
    if (known !== undefined) return known;
    const target = readlinkSync(`/proc/${tracee.tid}/cwd`);
    if (this.isStable(target)) this.directories.set(tracee, target);
    return target;
  }

  /** The target of a descriptor's link. `about`: the current attributes of its file. */
  target(link: string, about: Stats): string {
    const known = this.files.get(link);
    if (known?.about.ino === about.ino && known.about.dev === about.dev) return known.target;
    const target = readlinkSync(link);
    if (this.files.size === MAX_FILES) this.files.clear();
    // With several names, the inode does not determine the target.
    if (about.nlink === 1 && this.isStable(target)) this.files.set(link, { about, target });
    return target;
  }

  /** To be called when any name or working directory changes. */
  clear(): void {
    this.files.clear();
    this.directories = new WeakMap();
  }
}
