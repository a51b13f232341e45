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

/** A file, a link or a folder in an original. */
interface Entry {
  /** From the original on; that itself is ''. */
  readonly path: string;
  readonly about: Stats;
  /** The names in a directory. */
  readonly names?: ReadonlySet<string>;
  /** The bytes up to the last that is not zero, of a large file that is mostly zeros. */
  readonly filled?: Uint8Array | undefined;
}

/** A copy of a folder, which machines use one after the other. */
interface Copy {
  readonly place: string;
  /** By path: which file was equal to the original, and when that last changed. */
  readonly equal: Map<string, string>;
}

/** From this size on files are looked through for zeros: the log of a new database is hardly more (bytes). */
const LARGE = 1 << 20;

/** No kernel takes longer to advance the clock by which files change (ms). */
const TICK = 11;

/** The time of files and folders that a run has not changed: later than any that the real clock shows, so that they get the date when the run begins. */
const UNCHANGED = new Date('2200-01-01');

const originals = new Map<string, readonly Entry[]>();
const idle = new Map<string, Copy[]>();

/**
 * Puts a copy of a folder at a place. Returns the function that takes it back once no program uses it any more. The next machine gets the same copy, in which only the
 * files that have changed are copied anew: a database has a thousand, and a short run changes some thirty.
 */
export function lendCopy(original: string, place: string): () => void {
  const copies = idle.get(original) ?? [];
  idle.set(original, copies);
  const copy = copies.pop() ?? { place: join(newRunFolder(), 'copy'), equal: new Map() };
  const entries = originals.get(original) ?? entriesOf(original);
  originals.set(original, entries);
  // A change in the same tick as the copying would not show.
  if (makeEqual(copy, original, entries)) Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, TICK);
  renameSync(copy.place, place);
  return () => {
    if (lookAt(place)?.isDirectory() !== true) return;
    renameSync(place, copy.place);
    copies.push(copy);
  };
}

/** Returns whether anything had to be copied. */
function makeEqual({ place, equal }: Copy, original: string, entries: readonly Entry[]): boolean {
  let hasCopied = false;
  for (const entry of entries) {
    const to = entry.path === '' ? place : `${place}/${entry.path}`;
    const there = lookAt(to);
    if (entry.about.isDirectory()) {
      if (!there?.isDirectory()) makeFolder(to, there);
      if (there?.mode !== entry.about.mode) chmodSync(to, entry.about.mode);
      for (const name of readdirSync(to)) if (!entry.names!.has(name)) removeRunFolder(join(to, name));
      continue;
    }
    if (there !== null && equal.get(entry.path) === stampOf(there)) continue;
    copyFile(join(original, entry.path), to, entry, there);
    equal.set(entry.path, stampOf(lstatSync(to)));
    hasCopied = true;
  }
  // Last, since each name that comes or goes changes the time of its folder.
  for (const { path, about } of entries)
    if (about.isDirectory()) utimesSync(join(place, path), UNCHANGED, UNCHANGED);
  return hasCopied;
}

function stampOf({ ino, ctimeMs }: Stats): string {
  return `${ino} ${ctimeMs}`;
}

function makeFolder(path: string, there: Stats | null): void {
  if (there !== null) removeFile(path);
  mkdirSync(path, { recursive: true });
}

function copyFile(from: string, to: string, { about, filled }: Entry, there: Stats | null): void {
  // What has another name, too, or is something else, must not be written.
  if (there !== null && (there.nlink > 1 || !there.isFile() || !about.isFile())) removeRunFolder(to);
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

/** Everything in a folder, each folder before what it holds. */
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
