import { readlinkSync } from 'node:fs';
import { outside } from '../../../../core/determinism/thread-state.ts';
import { ERRNO } from '../../kernel/errno.ts';
import type { Kernel, Thread } from '../../kernel/kernel.ts';
import { CALL } from '../../trace/calls.ts';
import { SHARED_AT, SHARED_BYTES } from '../../trace/shared-place.ts';

/** Memory in which the real kernel writes what the program then gets as it is to see it. */
const ROOM_AT_OFFSET = 32_768;
export const ROOM_AT = SHARED_AT + ROOM_AT_OFFSET;
const ROOM = SHARED_BYTES - ROOM_AT_OFFSET;

/**
 * The entries of a folder, sorted by name: the real kernel gives them in another order from run to run. Each has a place, an offset at which no disk has an entry: to the next
 * one the open folder is moved, so that all its descriptors go on there, and programs can come back (telldir(3)).
 */
interface Listing {
  readonly begin: number;
  readonly entries: readonly Entry[];
  /** A program has read all of it. */
  isRead: boolean;
}

interface Entry {
  /** As a `struct linux_dirent64` has it. */
  readonly type: number;
  /** One character for each byte. */
  readonly name: string;
}

const FIRST_PLACE = 2 ** 30;

/** Listings that were read to their end and are kept nevertheless. */
const MAX_READ = 100;

const LISTINGS = new WeakMap<Kernel, Listing[]>();

function listingsOf(machine: Kernel): Listing[] {
  const listings = LISTINGS.get(machine) ?? [];
  LISTINGS.set(machine, listings);
  return listings;
}

/** getdents(2) and getdents64(2). */
export function list(thread: Thread): number {
  const { machine } = thread.process;
  const [into, room] = [thread.argument(1), thread.int(2)];
  const [SEEK_SET, SEEK_CUR] = [0, 1];
  const place = thread.native({ 1: 0, 2: SEEK_CUR }, CALL.lseek);
  const listing = place < FIRST_PLACE ? makeListing(thread) : listingAt(machine, place);
  if (typeof listing === 'number') return listing;
  if (listing === undefined) return 0;
  if (room < 0) return ERRNO.EINVAL;
  const first = place < FIRST_PLACE ? 0 : place - listing.begin;
  const ends = entryEnds(listing, first, room);
  const bytes = encodeEntries(thread, listing, first, ends);
  // Linux returns the entries that precede a bad address.
  const count = thread.write(into, bytes)
    ? ends.length
    : ends.findIndex((end, i) => !thread.write(into + (ends[i - 1] ?? 0), bytes.subarray(ends[i - 1], end)));
  const next = first + count;
  if (listing.begin + next !== place) thread.native({ 1: listing.begin + next, 2: SEEK_SET }, CALL.lseek);
  if (count === 0 && first < listing.entries.length) return ends.length === 0 ? ERRNO.EINVAL : ERRNO.EFAULT;
  if (next === listing.entries.length) end(machine, listing);
  return ends[count - 1] ?? 0;
}

function listingAt(machine: Kernel, place: number): Listing | undefined {
  return listingsOf(machine).find(({ begin, entries }) => place >= begin && place <= begin + entries.length);
}

/** Has the real kernel list the folder; a number: why it can't. */
function makeListing(thread: Thread): Listing | number {
  const { machine } = thread.process;
  const listings = listingsOf(machine);
  const all: Entry[] = [];
  for (;;) {
    const length = thread.native({ 1: ROOM_AT, 2: ROOM }, CALL.getdents64);
    if (length < 0) return length;
    if (length === 0) break;
    all.push(...entriesIn(thread.copy(ROOM_AT, length)));
  }
  const folder = outside(() => readlinkSync(`/proc/${thread.tracee.tid}/fd/${thread.int(0)}`));
  const hidden = machine.files.hiddenIn(folder);
  const entries = all.filter(({ name }) => name !== hidden).sort((a, b) => (a.name < b.name ? -1 : 1));
  const last = listings.at(-1);
  const begin = last === undefined ? FIRST_PLACE : last.begin + last.entries.length + 1;
  const listing = { begin, entries, isRead: false };
  listings.push(listing);
  return listing;
}

function entriesIn(bytes: Buffer): Entry[] {
  const entries: Entry[] = [];
  const text = bytes.toString('latin1');
  for (let at = 0; at < bytes.length; at += bytes.readUInt16LE(at + 16))
    entries.push({ type: bytes[at + 18]!, name: text.slice(at + 19, text.indexOf('\0', at + 19)) });
  return entries;
}

/** The offsets at which the entries from `first` on end, as far as they fit into `room` bytes. */
function entryEnds({ entries }: Listing, first: number, room: number): number[] {
  const ends: number[] = [];
  for (let i = first, end = 0; i < entries.length; i++) {
    end += Math.ceil((20 + entries[i]!.name.length) / 8) * 8;
    if (end > room) break;
    ends.push(end);
  }
  return ends;
}

/** Entries as an array of `struct linux_dirent` or `linux_dirent64`; the older one has its type at the end. */
function encodeEntries(
  { call }: Thread,
  { begin, entries }: Listing,
  first: number,
  ends: readonly number[],
): Buffer {
  const isOld = call === CALL.getdents;
  const bytes = Buffer.alloc(ends.at(-1) ?? 0);
  for (let i = 0, at = 0; i < ends.length; at = ends[i++]!) {
    const { type, name } = entries[first + i]!;
    bytes.writeUInt32LE(first + i + 1, at);
    bytes.writeUIntLE(begin + first + i + 1, at + 8, 6);
    bytes.writeUInt16LE(ends[i]! - at, at + 16);
    bytes.write(name, at + (isOld ? 18 : 19), 'latin1');
    bytes[isOld ? ends[i]! - 1 : at + 18] = type;
  }
  return bytes;
}

/** Forgets a listing that was read long ago, but not the last one, which says where the next begins. */
function end(machine: Kernel, listing: Listing): void {
  listing.isRead = true;
  const listings = listingsOf(machine);
  if (listings.length <= MAX_READ) return;
  const oldest = listings.findIndex(({ isRead }) => isRead);
  if (oldest < listings.length - 1) listings.splice(oldest, 1);
}
