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
  /** With a zero at its end. */
  readonly name: Buffer;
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
  let [next, size] = [first, 0];
  for (; next < listing.entries.length; next++) {
    const entry = entryFor(thread, listing, next);
    if (size + entry.length > room) break;
    if (!thread.write(into + size, entry)) {
      if (size === 0) return ERRNO.EFAULT;
      break;
    }
    size += entry.length;
  }
  if (size === 0 && next < listing.entries.length) return ERRNO.EINVAL;
  thread.native({ 1: listing.begin + next, 2: SEEK_SET }, CALL.lseek);
  if (next === listing.entries.length) end(machine, listing);
  return size;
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
  const entries = all
    .filter(({ name }) => hidden === null || name.toString() !== `${hidden}\0`)
    .sort((a, b) => a.name.compare(b.name));
  const last = listings.at(-1);
  const begin = last === undefined ? FIRST_PLACE : last.begin + last.entries.length + 1;
  const listing = { begin, entries, isRead: false };
  listings.push(listing);
  return listing;
}

function entriesIn(bytes: Buffer): Entry[] {
  const entries: Entry[] = [];
  for (let at = 0; at < bytes.length; at += bytes.readUInt16LE(at + 16))
    entries.push({ type: bytes[at + 18]!, name: bytes.subarray(at + 19, bytes.indexOf(0, at + 19) + 1) });
  return entries;
}

/** An entry as a `struct linux_dirent` or `linux_dirent64`; the older one has its type at the end. */
function entryFor({ call }: Thread, { begin, entries }: Listing, i: number): Buffer {
  const { type, name } = entries[i]!;
  const isOld = call === CALL.getdents;
  const bytes = Buffer.alloc(Math.ceil((19 + name.length) / 8) * 8);
  bytes.writeBigUInt64LE(BigInt(i + 1), 0);
  bytes.writeBigInt64LE(BigInt(begin + i + 1), 8);
  bytes.writeUInt16LE(bytes.length, 16);
  name.copy(bytes, isOld ? 18 : 19);
  bytes[isOld ? bytes.length - 1 : 18] = type;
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
