import {
  chmodSync,
  constants,
  copyFileSync,
  lstatSync,
  lutimesSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  readlinkSync,
  renameSync,
  type Stats,
  symlinkSync,
  truncateSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { removeFile } from '../../../core/runtime/remove.ts';
import { newRunFolder, removeRunFolder } from '../run-folder.ts';
import { tryLstat } from './real-files.ts';

/** A file, symlink or directory in the original tree. */
interface Entry {
  /** Relative to the root of the tree, whose own path is ''. */
  readonly path: string;
  readonly stats: Stats;
  /** The names in a directory. */
  readonly names?: ReadonlySet<string>;
  /** For a large file that ends mostly in zeros: its content up to the last nonzero byte. */
  readonly nonzeroPrefix?: Uint8Array | undefined;
}

/** A pooled copy of a directory tree, which machines use one at a time. */
interface Copy {
  readonly location: string;
  /** For each path, the inode and ctime at which the file was last known to equal the original. */
  readonly stamps: Map<string, string>;
}

/** Files of at least this many bytes are checked for trailing zeros. The preallocated log of a new database is almost all zeros. */
const LARGE_FILE_BYTES = 1 << 20;

/** An upper bound on the granularity of file timestamps (ms). */
const TIMESTAMP_GRANULARITY = 11;

/** The timestamp of unchanged files. It is in the future, so `MachineFiles.timesOf` reports the run's start date for them. */
const UNCHANGED_TIME = new Date('2200-01-01');

const entriesByOriginal = new Map<string, readonly Entry[]>();
const idleCopies = new Map<string, Copy[]>();

/**
 * Puts a copy of the directory `original` at `location`. Returns a function that moves the copy back to the pool once no program uses it. For the
 * next machine, only the changed files are copied again: a database has about a thousand files, and a short run changes about thirty.
 */
export function placePooledCopy(original: string, location: string): () => void {
  const copies = idleCopies.get(original) ?? [];
  idleCopies.set(original, copies);
  const copy = copies.pop() ?? { location: join(newRunFolder(), 'copy'), stamps: new Map() };
  const entries = entriesByOriginal.get(original) ?? entriesOf(original);
  entriesByOriginal.set(original, entries);
  // Wait one tick, because a change with the same ctime as the copy would go unnoticed.
  if (restore(copy, original, entries))
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, TIMESTAMP_GRANULARITY);
  renameSync(copy.location, location);
  return () => {
    if (tryLstat(location)?.isDirectory() !== true) return;
    renameSync(location, copy.location);
    copies.push(copy);
  };
}

/** Restores a copy to the state of the original. Returns whether any file was copied. */
function restore({ location, stamps }: Copy, original: string, entries: readonly Entry[]): boolean {
  let hasCopied = false;
  for (const entry of entries) {
    const to = entry.path === '' ? location : `${location}/${entry.path}`;
    const existing = tryLstat(to);
    if (entry.stats.isDirectory()) {
      if (!existing?.isDirectory()) replaceWithDirectory(to, existing);
      if (existing?.mode !== entry.stats.mode) chmodSync(to, entry.stats.mode);
      for (const name of readdirSync(to)) if (!entry.names!.has(name)) removeRunFolder(join(to, name));
      continue;
    }
    if (existing !== null && stamps.get(entry.path) === stampOf(existing)) continue;
    copyFile(join(original, entry.path), to, entry, existing);
    stamps.set(entry.path, stampOf(lstatSync(to)));
    hasCopied = true;
  }
  // Do this last, since adding or removing an entry changes a directory's mtime.
  for (const { path, stats } of entries)
    if (stats.isDirectory()) utimesSync(join(location, path), UNCHANGED_TIME, UNCHANGED_TIME);
  return hasCopied;
}

function stampOf({ ino, ctimeMs }: Stats): string {
  return `${ino} ${ctimeMs}`;
}

function replaceWithDirectory(path: string, existing: Stats | null): void {
  if (existing !== null) removeFile(path);
  mkdirSync(path, { recursive: true });
}

function copyFile(from: string, to: string, { stats, nonzeroPrefix }: Entry, existing: Stats | null): void {
  // Do not overwrite in place if the file has other hard links or another type.
  if (existing !== null && (existing.nlink > 1 || !existing.isFile() || !stats.isFile())) removeRunFolder(to);
  if (stats.isSymbolicLink()) {
    symlinkSync(readlinkSync(from), to);
    lutimesSync(to, UNCHANGED_TIME, UNCHANGED_TIME);
    return;
  }
  if (nonzeroPrefix === undefined) copyFileSync(from, to, constants.COPYFILE_FICLONE);
  else {
    writeFileSync(to, nonzeroPrefix);
    truncateSync(to, stats.size);
  }
  chmodSync(to, stats.mode);
  utimesSync(to, UNCHANGED_TIME, UNCHANGED_TIME);
}

/** Lists a tree in pre-order. */
function entriesOf(original: string, path = ''): Entry[] {
  const location = join(original, path);
  const stats = lstatSync(location);
  if (stats.isDirectory()) {
    const names = readdirSync(location);
    const below = names.flatMap((name) => entriesOf(original, join(path, name)));
    return [{ path, stats, names: new Set(names) }, ...below];
  }
  return [
    {
      path,
      stats,
      nonzeroPrefix: stats.isFile() && stats.size >= LARGE_FILE_BYTES ? nonzeroPrefixOf(location) : undefined,
    },
  ];
}

function nonzeroPrefixOf(file: string): Uint8Array | undefined {
  const bytes = readFileSync(file);
  let end = bytes.length;
  const zeros = Buffer.alloc(4096);
  while (end >= zeros.length && zeros.equals(bytes.subarray(end - zeros.length, end))) end -= zeros.length;
  while (end > 0 && bytes[end - 1] === 0) end--;
  return end < bytes.length / 2 ? Uint8Array.from(bytes.subarray(0, end)) : undefined;
}
