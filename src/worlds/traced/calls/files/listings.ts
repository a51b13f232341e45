import { readlinkSync, statSync } from 'node:fs';
import { outside } from '../../../../core/determinism/thread-state.ts';
import { ERRNO } from '../../kernel/errno.ts';
import { isOnPseudoFs } from '../../kernel/files/private-directories.ts';
import type { Kernel, Thread } from '../../kernel/kernel.ts';
import { callOnFileOf } from '../../trace/borrowed-file.ts';
import { CALL } from '../../trace/calls.ts';
import { addressOf } from '../../trace/libc.ts';
import { SHARED_BYTES, SHARED_PAGE_ADDRESS } from '../../trace/shared-page-layout.ts';
import { seek } from '../open-descriptor.ts';

/** Scratch space in the shared page. The real kernel writes results there, and Momus translates them for the program. */
const SCRATCH_OFFSET = 32_768;
export const SCRATCH_ADDRESS = SHARED_PAGE_ADDRESS + SCRATCH_OFFSET;
const SCRATCH_BYTES = SHARED_BYTES - SCRATCH_OFFSET;

/** The equivalent of that space in this process. */
const ownEntries = Buffer.allocUnsafeSlow(SCRATCH_BYTES);

/**
 * A snapshot of a directory's entries, sorted by name, because the real order differs between runs. Each entry gets a virtual offset of at least
 * `FIRST_OFFSET`. The cursor is stored as the real file position, so that duplicated descriptors share it and telldir(3) works.
 */
interface Listing {
  readonly begin: number;
  readonly entries: readonly Entry[];
  /** Whether a program has read the listing to its end. */
  isRead: boolean;
}

interface Entry {
  /** The `d_type` of `struct linux_dirent64`. */
  readonly type: number;
  /** Decoded as Latin-1, so that each character is one byte. */
  readonly name: string;
  /** The inode number: the real one when decoded, and the virtual one in a `Listing`. */
  readonly inode: bigint;
}

const FIRST_OFFSET = 2 ** 30;

/** When a machine has more listings than this, listings that were read to the end are evicted. */
const MAX_LISTINGS = 100;

const LISTINGS = new WeakMap<Kernel, Listing[]>();

function listingsOf(machine: Kernel): Listing[] {
  const listings = LISTINGS.get(machine) ?? [];
  LISTINGS.set(machine, listings);
  return listings;
}

/**
 * Whether the entries of a directory show their virtual inode numbers. Otherwise they are numbered by position. Virtual inode numbers are
 * assigned in order, so the real machine's directories, whose contents vary, must not use any up.
 */
function hasInodes({ files }: Kernel, virtualPath: string): boolean {
  return !isOnPseudoFs(virtualPath) && !outside(() => files.isHostFile(virtualPath));
}

/** getdents(2) and getdents64(2). */
export function list(thread: Thread): number {
  const { machine } = thread.process;
  const [into, capacity] = [thread.argument(1), thread.int(2)];
  const [SEEK_SET, SEEK_CUR] = [0, 1];
  const offset = seek(thread, 0, SEEK_CUR);
  const listing = offset < FIRST_OFFSET ? makeListing(thread) : listingAt(machine, offset);
  if (typeof listing === 'number') return listing;
  if (listing === undefined) return 0;
  if (capacity < 0) return ERRNO.EINVAL;
  const first = offset < FIRST_OFFSET ? 0 : offset - listing.begin;
  const ends = entryEnds(listing, first, capacity);
  const bytes = encodeEntries(thread, listing, first, ends);
  // Linux returns the entries that precede a bad address.
  const count = thread.write(into, bytes)
    ? ends.length
    : ends.findIndex((end, i) => !thread.write(into + (ends[i - 1] ?? 0), bytes.subarray(ends[i - 1], end)));
  const next = first + count;
  if (listing.begin + next !== offset) seek(thread, listing.begin + next, SEEK_SET);
  if (count === 0 && first < listing.entries.length) return ends.length === 0 ? ERRNO.EINVAL : ERRNO.EFAULT;
  if (next === listing.entries.length) markRead(machine, listing);
  return ends[count - 1] ?? 0;
}

function listingAt(machine: Kernel, offset: number): Listing | undefined {
  return listingsOf(machine).find(
    ({ begin, entries }) => offset >= begin && offset <= begin + entries.length,
  );
}

/** Reads the whole directory through the real kernel. Returns an errno on failure. */
function makeListing(thread: Thread): Listing | number {
  const { machine } = thread.process;
  const listings = listingsOf(machine);
  const allEntries: Entry[] = [];
  for (;;) {
    const bytes = readEntries(thread);
    if (typeof bytes === 'number') return bytes;
    if (bytes.length === 0) break;
    allEntries.push(...decodeEntries(bytes));
  }
  const link = `/proc/${thread.tracee.tid}/fd/${thread.int(0)}`;
  const directory = outside(() => readlinkSync(link));
  const hidden = machine.files.hiddenIn(directory);
  const { host, hasRoot } = machine.files;
  const virtualPath = machine.files.seen(directory);
  const isShown = ({ name }: Entry) => name !== hidden && (hasRoot || !host.omits(virtualPath, name));
  const sorted = allEntries.filter(isShown).sort((a, b) => (a.name < b.name ? -1 : 1));
  const device = hasInodes(machine, virtualPath) ? outside(() => statSync(link, { bigint: true })).dev : null;
  const entries = sorted.map((entry, i) => ({
    ...entry,
    inode: BigInt(device === null ? i + 1 : machine.files.inode(device, entry.inode)),
  }));
  const last = listings.at(-1);
  const begin = last === undefined ? FIRST_OFFSET : last.begin + last.entries.length + 1;
  const listing = { begin, entries, isRead: false };
  listings.push(listing);
  return listing;
}

/** The next entries of the real directory, or an errno. The next call may overwrite them. */
function readEntries(thread: Thread): Buffer | number {
  const { realId } = thread.process;
  const read = callOnFileOf(realId, thread.int(0), CALL.getdents64, addressOf(ownEntries), SCRATCH_BYTES);
  if (read !== null) return read < 0 ? read : ownEntries.subarray(0, read);
  const length = thread.native({ 1: SCRATCH_ADDRESS, 2: SCRATCH_BYTES }, CALL.getdents64);
  return length < 0 ? length : thread.copy(SCRATCH_ADDRESS, length);
}

function decodeEntries(bytes: Buffer): Entry[] {
  const entries: Entry[] = [];
  const text = bytes.toString('latin1');
  for (let at = 0; at < bytes.length; at += bytes.readUInt16LE(at + 16))
    entries.push({
      type: bytes[at + 18]!,
      name: text.slice(at + 19, text.indexOf('\0', at + 19)),
      inode: bytes.readBigUInt64LE(at),
    });
  return entries;
}

/** Returns the end offset of each encoded entry, starting at index `first`, for as many entries as fit into `capacity` bytes. */
function entryEnds({ entries }: Listing, first: number, capacity: number): number[] {
  const ends: number[] = [];
  for (let i = first, end = 0; i < entries.length; i++) {
    end += Math.ceil((20 + entries[i]!.name.length) / 8) * 8;
    if (end > capacity) break;
    ends.push(end);
  }
  return ends;
}

/** Encodes entries as `struct linux_dirent64`, or as the older `linux_dirent`, which has its type at the end. */
function encodeEntries(
  { call }: Thread,
  { begin, entries }: Listing,
  first: number,
  ends: readonly number[],
): Buffer {
  const isOld = call === CALL.getdents;
  const bytes = Buffer.alloc(ends.at(-1) ?? 0);
  for (let i = 0, at = 0; i < ends.length; at = ends[i++]!) {
    const { type, name, inode } = entries[first + i]!;
    bytes.writeBigUInt64LE(inode, at);
    bytes.writeUIntLE(begin + first + i + 1, at + 8, 6);
    bytes.writeUInt16LE(ends[i]! - at, at + 16);
    bytes.write(name, at + (isOld ? 18 : 19), 'latin1');
    bytes[isOld ? ends[i]! - 1 : at + 18] = type;
  }
  return bytes;
}

/** Marks a listing as read, and evicts the oldest read listing. The newest always stays, because it determines the next offset. */
function markRead(machine: Kernel, listing: Listing): void {
  listing.isRead = true;
  const listings = listingsOf(machine);
  if (listings.length <= MAX_LISTINGS) return;
  const oldest = listings.findIndex(({ isRead }) => isRead);
  if (oldest < listings.length - 1) listings.splice(oldest, 1);
}
