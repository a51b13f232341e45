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
import { lookAt } from './look-at.ts';

/** A file, symlink or directory in the original tree. */
interface Entry {
  /** Relative to the root of the tree, whose own path is ''. */
  readonly path: string;
  readonly about: Stats;
  /** The names in a directory. */
  readonly names?: ReadonlySet<string>;
  /** For a large file that ends mostly in zeros: its content up to the last nonzero byte. */
  readonly filled?: Uint8Array | undefined;
}

/** A pooled copy of a directory tree, which machines use one at a time. */
interface Copy {
  readonly place: string;
  /** For each path, the inode and ctime at which the file was last known to equal the original. */
  readonly equal: Map<string, string>;
}

/** Files of at least this many bytes are checked for trailing zeros. The preallocated log of a new database is almost all zeros. */
const LARGE = 1 << 20;

/** An upper bound on the granularity of file timestamps (ms). */
const TIMESTAMP_GRANULARITY = 11;

/** The timestamp of unchanged files. It is in the future, so `MachineFiles.timesOf` reports the run's start date for them. */
const UNCHANGED = new Date('2200-01-01');

const originals = new Map<string, readonly Entry[]>();
const idle = new Map<string, Copy[]>();

/**
 * Puts a copy of the directory `original` at `place`. Returns a function that moves the copy back to the pool once no program uses it. For the
 * next machine, only the changed files are copied again: a database has about a thousand files, and a short run changes about thirty.
 */
export function lendCopy(original: string, place: string): () => void {
  const copies = idle.get(original) ?? [];
  idle.set(original, copies);
  const copy = copies.pop() ?? { place: join(newRunFolder(), 'copy'), equal: new Map() };
  const entries = originals.get(original) ?? entriesOf(original);
  originals.set(original, entries);
  // Wait one tick, because a change with the same ctime as the copy would go unnoticed.
  if (makeEqual(copy, original, entries))
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, TIMESTAMP_GRANULARITY);
  renameSync(copy.place, place);
  return () => {
    if (lookAt(place)?.isDirectory() !== true) return;
    renameSync(place, copy.place);
    copies.push(copy);
  };
}

/** Restores a copy to the state of the original. Returns whether any file was copied. */
function makeEqual({ place, equal }: Copy, original: string, entries: readonly Entry[]): boolean {
  let hasCopied = false;
  for (const entry of entries) {
    const to = entry.path === '' ? place : `${place}/${entry.path}`;
    const existing = lookAt(to);
    if (entry.about.isDirectory()) {
      if (!existing?.isDirectory()) makeFolder(to, existing);
      if (existing?.mode !== entry.about.mode) chmodSync(to, entry.about.mode);
      for (const name of readdirSync(to)) if (!entry.names!.has(name)) removeRunFolder(join(to, name));
      continue;
    }
    if (existing !== null && equal.get(entry.path) === stampOf(existing)) continue;
    copyFile(join(original, entry.path), to, entry, existing);
    equal.set(entry.path, stampOf(lstatSync(to)));
    hasCopied = true;
  }
  // Do this last, since adding or removing an entry changes a directory's mtime.
  for (const { path, about } of entries)
    if (about.isDirectory()) utimesSync(join(place, path), UNCHANGED, UNCHANGED);
  return hasCopied;
}

function stampOf({ ino, ctimeMs }: Stats): string {
  return `${ino} ${ctimeMs}`;
}

function makeFolder(path: string, existing: Stats | null): void {
  if (existing !== null) removeFile(path);
  mkdirSync(path, { recursive: true });
}

function copyFile(from: string, to: string, { about, filled }: Entry, existing: Stats | null): void {
  // Do not overwrite in place if the file has other hard links or another type.
  if (existing !== null && (existing.nlink > 1 || !existing.isFile() || !about.isFile())) removeRunFolder(to);
  if (about.isSymbolicLink()) {
    symlinkSync(readlinkSync(from), to);
    lutimesSync(to, UNCHANGED, UNCHANGED);
    return;
  }
  if (filled === undefined) copyFileSync(from, to, constants.COPYFILE_FICLONE);
  else {
    writeFileSync(to, filled);
    truncateSync(to, about.size);
  }
  chmodSync(to, about.mode);
  utimesSync(to, UNCHANGED, UNCHANGED);
}

/** Lists a tree in pre-order. */
function entriesOf(original: string, path = ''): Entry[] {
  const place = join(original, path);
  const about = lstatSync(place);
  if (about.isDirectory()) {
    const names = readdirSync(place);
    const below = names.flatMap((name) => entriesOf(original, join(path, name)));
    return [{ path, about, names: new Set(names) }, ...below];
  }
  return [{ path, about, filled: about.isFile() && about.size >= LARGE ? filledPart(place) : undefined }];
}

function filledPart(file: string): Uint8Array | undefined {
  const bytes = readFileSync(file);
  let end = bytes.length;
  const zeros = Buffer.alloc(4096);
  while (end >= zeros.length && zeros.equals(bytes.subarray(end - zeros.length, end))) end -= zeros.length;
  while (end > 0 && bytes[end - 1] === 0) end--;
  return end < bytes.length / 2 ? Uint8Array.from(bytes.subarray(0, end)) : undefined;
}
