import type { Stats } from 'node:fs';

/** A moment by the wall clock of a machine, as a `struct timespec` has it. */
export interface FileTime {
  readonly seconds: bigint;
  readonly nanos: bigint;
}

export interface FileTimes {
  readonly accessed: FileTime;
  readonly modified: FileTime;
  /** When its content, its name or anything else about it last changed. */
  readonly changed: FileTime;
}

/** Times of the files that a run has changed (inode(7)), by the clock of their machine: the real disk has them by the real clock. */
export class TimesOfFiles {
  /** By their inodes on the real disk. */
  private readonly times = new Map<string, FileTimes>();
  private readonly now: () => FileTime;
  private readonly before: (written: bigint) => FileTime;

  /** `before`: the time of a file that the run has not changed, from when it was written by the real clock, s since 1970. */
  constructor(now: () => FileTime, before: (written: bigint) => FileTime) {
    this.now = now;
    this.before = before;
  }

  of(device: bigint | number, inode: bigint | number): FileTimes | undefined {
    return this.times.get(`${device}/${inode}`);
  }

  /** Notes that a file is new: all its times are now. */
  created({ dev, ino }: Pick<Stats, 'dev' | 'ino'>): void {
    const now = this.now();
    this.times.set(`${dev}/${ino}`, { accessed: now, modified: now, changed: now });
  }

  /** Notes that a file is a copy, with the times of its original. */
  copied(original: Pick<Stats, 'dev' | 'ino'>, copy: Pick<Stats, 'dev' | 'ino'>): void {
    const times = this.of(original.dev, original.ino);
    const key = `${copy.dev}/${copy.ino}`;
    if (times === undefined) this.times.delete(key);
    else this.times.set(key, times);
  }

  /** Notes that the content of a file has changed. */
  modified(file: Pick<Stats, 'dev' | 'ino' | 'mtimeMs'>): void {
    const now = this.now();
    this.times.set(`${file.dev}/${file.ino}`, {
      accessed: this.last(file, 'accessed'),
      modified: now,
      changed: now,
    });
  }

  /** Notes that the name, the permissions or the owner of a file have changed. */
  changed(file: Pick<Stats, 'dev' | 'ino' | 'mtimeMs'>): void {
    this.times.set(`${file.dev}/${file.ino}`, {
      accessed: this.last(file, 'accessed'),
      modified: this.last(file, 'modified'),
      changed: this.now(),
    });
  }

  /** Sets the times that a program gives a file (utimensat(2)); null: unchanged, 'now': that of the machine's clock. */
  set(
    file: Pick<Stats, 'dev' | 'ino' | 'mtimeMs'>,
    accessed: FileTime | 'now' | null,
    modified: FileTime | 'now' | null,
  ): void {
    const now = this.now();
    const chosen = (time: FileTime | 'now' | null, before: () => FileTime) =>
      time === 'now' ? now : (time ?? before());
    this.times.set(`${file.dev}/${file.ino}`, {
      accessed: chosen(accessed, () => this.last(file, 'accessed')),
      modified: chosen(modified, () => this.last(file, 'modified')),
      changed: now,
    });
  }

  private last(
    { dev, ino, mtimeMs }: Pick<Stats, 'dev' | 'ino' | 'mtimeMs'>,
    which: 'accessed' | 'modified',
  ): FileTime {
    return this.of(dev, ino)?.[which] ?? this.before(BigInt(Math.floor(mtimeMs / 1e3)));
  }
}
