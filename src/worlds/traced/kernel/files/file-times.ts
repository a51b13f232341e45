import type { Stats } from 'node:fs';

/** A timestamp on a machine's wall clock, as in a `struct timespec`. */
export interface FileTime {
  readonly seconds: bigint;
  readonly nanos: bigint;
}

export interface FileTimes {
  readonly accessed: FileTime;
  readonly modified: FileTime;
  /** The last change of content or metadata (ctime). */
  readonly changed: FileTime;
}

/** Virtual timestamps of the files that a run has changed (inode(7)). They hide the real timestamps, which come from the real clock. */
export class VirtualFileTimes {
  /** Keyed by real device and inode. */
  private readonly times = new Map<string, FileTimes>();
  private readonly now: () => FileTime;
  private readonly initialTime: (realMtime: bigint) => FileTime;

  /** `initialTime` maps the real mtime of an unchanged file, in seconds since 1970, to its virtual timestamp. */
  constructor(now: () => FileTime, initialTime: (realMtime: bigint) => FileTime) {
    this.now = now;
    this.initialTime = initialTime;
  }

  of(device: bigint | number, inode: bigint | number): FileTimes | undefined {
    return this.times.get(`${device}/${inode}`);
  }

  /** Sets all timestamps of a new file to the current time. */
  created({ dev, ino }: Pick<Stats, 'dev' | 'ino'>): void {
    const now = this.now();
    this.times.set(`${dev}/${ino}`, { accessed: now, modified: now, changed: now });
  }

  /** Gives a copy the timestamps of its original. */
  copied(original: Pick<Stats, 'dev' | 'ino'>, copy: Pick<Stats, 'dev' | 'ino'>): void {
    const times = this.of(original.dev, original.ino);
    const key = `${copy.dev}/${copy.ino}`;
    if (times === undefined) this.times.delete(key);
    else this.times.set(key, times);
  }

  /** Records a change of content. */
  modified(file: Pick<Stats, 'dev' | 'ino' | 'mtimeMs'>): void {
    const now = this.now();
    this.times.set(`${file.dev}/${file.ino}`, {
      accessed: this.current(file, 'accessed'),
      modified: now,
      changed: now,
    });
  }

  /** Records a change of name, permissions or owner. */
  changed(file: Pick<Stats, 'dev' | 'ino' | 'mtimeMs'>): void {
    this.times.set(`${file.dev}/${file.ino}`, {
      accessed: this.current(file, 'accessed'),
      modified: this.current(file, 'modified'),
      changed: this.now(),
    });
  }

  /** Implements utimensat(2). Null leaves a timestamp unchanged, and 'now' uses the machine's clock. */
  set(
    file: Pick<Stats, 'dev' | 'ino' | 'mtimeMs'>,
    accessed: FileTime | 'now' | null,
    modified: FileTime | 'now' | null,
  ): void {
    const now = this.now();
    const resolve = (time: FileTime | 'now' | null, before: () => FileTime) =>
      time === 'now' ? now : (time ?? before());
    this.times.set(`${file.dev}/${file.ino}`, {
      accessed: resolve(accessed, () => this.current(file, 'accessed')),
      modified: resolve(modified, () => this.current(file, 'modified')),
      changed: now,
    });
  }

  private current(
    { dev, ino, mtimeMs }: Pick<Stats, 'dev' | 'ino' | 'mtimeMs'>,
    which: 'accessed' | 'modified',
  ): FileTime {
    return this.of(dev, ino)?.[which] ?? this.initialTime(BigInt(Math.floor(mtimeMs / 1e3)));
  }
}
