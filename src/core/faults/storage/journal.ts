import { type Stamp, takeWhile } from './dirty-file.ts';

/** A change of a name or of a file's attributes. Changes with the same number, such as the halves of a rename, are atomic. */
export interface NameChange<File> {
  /** The directory that contains the name; null for a change of attributes. */
  readonly folder: File | null;
  /** The name in that directory. */
  readonly name?: string;
  /** Files that had the name or have it now, or whose attributes changed. */
  readonly files: readonly File[];
  /** Set if the entry that was created, moved or removed is itself a directory. */
  readonly movedFolder?: File | null;
  /** Whether `movedFolder` was removed. Earlier changes in that directory then become durable together with the removal. */
  readonly removesFolder?: boolean;
  /** Whether the change creates the file. */
  readonly creates?: boolean;
  /** The number of an earlier change that must be durable before this one. */
  readonly follows?: number | undefined;
  /** The path that reports show for the name. */
  path?(): string;
  /** Called in reverse order, after the later changes of the same name are undone. */
  undo(): void;
  /** Called when the change becomes durable. */
  committed?(): void;
}

export type NameEntry<File> = Stamp & { readonly change: NameChange<File> };

/** An ordering constraint: later entries commit only once the file's data (or only its size) is on the disk as of change `upTo`. */
export interface FlushEntry<File> extends Stamp {
  readonly flushed: File;
  readonly upTo: number;
  readonly sizeOnly?: boolean;
}

/** Returns the journal position between this change and the next. */
export function after(number: number): number {
  return number + 0.5;
}

type Entry<File> = NameEntry<File> | FlushEntry<File>;

/** A set of directory entries. */
export class NameSet<File> {
  private readonly names = new Map<File, Set<string>>();

  add(change: NameChange<File>): void {
    const [owner, name] = keyOf(change);
    this.names.set(owner, (this.names.get(owner) ?? new Set<string>()).add(name));
  }

  has(change: NameChange<File>): boolean {
    const [owner, name] = keyOf(change);
    return this.names.get(owner)?.has(name) ?? false;
  }

  /** Whether the set has any entry of a directory. */
  hasIn(folder: File): boolean {
    return this.names.has(folder);
  }
}

/** The attributes of a file count as its entry with the empty name. */
function keyOf<File>({ folder, name = '', files }: NameChange<File>): [File, string] {
  return folder === null ? [files[0]!, ''] : [folder, name];
}

/** The unsynced changes of names and attributes on one disk, oldest first. */
export class Journal<File> {
  private entries: Entry<File>[] = [];
  /** Write-backs in progress, each with the time at which it completes. */
  private running: Omit<FlushEntry<File>, 'number'>[] = [];
  private readonly flush: (entry: FlushEntry<File>) => void;

  /** `flush` makes the data of a file durable. */
  constructor(flush: (entry: FlushEntry<File>) => void) {
    this.flush = flush;
  }

  get names(): NameEntry<File>[] {
    return this.entries.filter((entry) => 'change' in entry);
  }

  get flushes(): FlushEntry<File>[] {
    return this.entries.filter((entry) => 'flushed' in entry);
  }

  /** The changes of names, grouped by their numbers. */
  get transactions(): Map<number, NameChange<File>[]> {
    const all = new Map<number, NameChange<File>[]>();
    for (const { number, change } of this.names) all.set(number, [...(all.get(number) ?? []), change]);
    return all;
  }

  add(entry: Entry<File>): void {
    this.entries.push(entry);
  }

  /** Adds a write-back that enters the journal when it completes. */
  addRunning(entry: Omit<FlushEntry<File>, 'number'>): void {
    this.running.push(entry);
  }

  /** Appends the write-backs that have completed by `now`. `latest` is the number of the latest change. */
  advance(now: number, latest: number): void {
    if (this.running.length === 0) return;
    for (const entry of takeWhile(this.running, ({ time }) => time <= now))
      this.entries.push({ ...entry, number: after(latest) });
  }

  /** Returns the sequence number of the latest change up to `upTo` that involves a file or directory, or 0 if there is none. */
  latestOf(file: File, upTo: number, creationOnly: boolean): number {
    const involves = ({ folder, files, creates = false }: NameChange<File>): boolean =>
      folder === file || (files.includes(file) && (creates || !creationOnly));
    const isMatch = (entry: Entry<File>) =>
      entry.number <= upTo && 'change' in entry && involves(entry.change);
    return this.entries.findLast(isMatch)?.number ?? 0;
  }

  /** Makes the leading entries durable. */
  commit(isDurable: (stamp: Stamp) => boolean): void {
    this.finish(takeWhile(this.entries, isDurable));
  }

  /**
   * Commits only the entries of one directory, or the attributes of one file. Earlier changes of the same names
   * are committed too, as are earlier moves of a directory, so that the directory is never in two places. With
   * `withName`, the commit also covers the names of the file and of its ancestor directories.
   */
  commitOwn(synced: File, upTo: number, withName: boolean): void {
    const durable = new Set<number>();
    const names = new NameSet<File>();
    const folders = new Set<File>();
    const removed = new Set<File | null>();
    const isCovered = (change: NameChange<File>): boolean => {
      const { folder, files, movedFolder = null } = change;
      if (
        folder === synced ||
        removed.has(folder) ||
        ((folder === null || withName) && files.includes(synced))
      )
        return true;
      return (folder !== null && names.has(change)) || (movedFolder !== null && folders.has(movedFolder));
    };
    for (const [number, changes] of [...this.transactions].reverse()) {
      if (number > upTo || !(durable.has(number) || changes.some(isCovered))) continue;
      durable.add(number);
      for (const change of changes) {
        if (change.follows !== undefined) durable.add(change.follows);
        if (change.name !== undefined) names.add(change);
        if (change.movedFolder != null) folders.add(change.movedFolder);
        if (change.removesFolder) removed.add(change.movedFolder!);
        if (withName && change.folder !== null) folders.add(change.folder);
      }
    }
    const done = this.entries.filter(({ number }) => durable.has(number));
    this.entries = this.entries.filter(({ number }) => !durable.has(number));
    this.finish(done);
  }

  /** Undoes the changes whose sequence numbers are in `lost`, and makes the remaining changes durable. */
  crash(lost: ReadonlySet<number>): void {
    const { names } = this;
    this.entries = [];
    this.running = [];
    for (const { number, change } of names.toReversed()) if (lost.has(number)) change.undo();
    this.finish(names.filter(({ number }) => !lost.has(number)));
  }

  private finish(entries: readonly Entry<File>[]): void {
    for (const entry of entries)
      if ('change' in entry) entry.change.committed?.();
      else this.flush(entry);
  }
}
