import { closeSync, type Stats, statSync, writeSync } from 'node:fs';
import { outside } from '../../../../core/determinism/thread-state.ts';
import { openIgnoringPermissions } from '../../../local/disk/ignore-permissions.ts';
import { openState } from '../../disk/open-state.ts';
import { tryStat } from '../../disk/real-files.ts';
import { idOf } from '../../disk/volatile-names.ts';
import { ERRNO } from '../../kernel/errno.ts';
import {
  O_ACCMODE,
  O_APPEND,
  O_DIRECT,
  O_DSYNC,
  O_RDWR,
  O_SYNC,
  O_WRONLY,
} from '../../kernel/files/open-flags.ts';
import { type Outcome, PASS_THROUGH, type Thread, WAITS } from '../../kernel/kernel.ts';
import { RLIM_INFINITY, RLIMIT_FSIZE } from '../../kernel/resource-limits.ts';
import { SIGXFSZ, signalFrom } from '../../kernel/signals.ts';
import { identityOf } from '../../kernel/users/credentials.ts';
import type { HandlerTable } from '../handler.ts';
import { seek } from '../open-descriptor.ts';
import { writeTo } from './bytes.ts';
import { gather, type IoBuffer, readIovecs, singleBuffer, totalLength } from './io-buffers.ts';
import { drawIoError } from './io-errors.ts';
import { beginSync, finishSync, type SyncTarget } from './sync.ts';

/** An open file on the simulated disk. `path` is its `/proc/PID/fd` link, which survives renames. */
interface OpenFile {
  readonly path: string;
  readonly size: number;
  readonly position: number;
  readonly appends: boolean;
  /** Whether writes must be aligned (O_DIRECT). */
  readonly isDirect: boolean;
  /** The durability of each write: data only (O_DSYNC), data and metadata (O_SYNC), or none. */
  readonly syncs: 'data' | 'all' | null;
  readonly stats: Stats;
}

/**
 * Returns null unless the descriptor is a regular file on the simulated disk that is open for writing. A write to a fixed offset passes
 * that offset as `at`. It replaces the position, and the size is then current only if the write depends on it.
 */
function openFile(thread: Thread, fd: number, at: number | null = null): OpenFile | null {
  const { tid } = thread.tracee;
  const path = `/proc/${tid}/fd/${fd}`;
  try {
    const { disk, files, writtenFiles } = thread.process.machine;
    const cached = at === null ? undefined : writtenFiles.get(thread.process, fd);
    const needsStats =
      cached === undefined || (cached.flags & O_APPEND) !== 0 || disk.needsSize(cached.stats);
    const stats = needsStats ? statSync(path) : cached.stats;
    if (!disk.holds(files.links.target(path, stats))) return null;
    const { position, flags } =
      cached === undefined ? openState(thread, fd) : { position: at!, flags: cached.flags };
    const isWritable = [O_WRONLY, O_RDWR].includes(flags & O_ACCMODE);
    if (!stats.isFile() || !isWritable) return null;
    if (cached === undefined) writtenFiles.set(thread.process, fd, { stats, flags });
    const syncs = (flags & O_SYNC) === O_SYNC ? 'all' : (flags & O_DSYNC) !== 0 ? 'data' : null;
    const isDirect = (flags & O_DIRECT) !== 0;
    return { path, size: stats.size, position, appends: (flags & O_APPEND) !== 0, isDirect, syncs, stats };
  } catch {
    return null;
  }
}

/** Returns a function that checks whether the process still has the file open under this descriptor. */
function stillOpen({ process }: Thread, fd: number, { stats }: OpenFile): () => boolean {
  return () => {
    const [thread] = process.threads;
    const current = thread && tryStat(`/proc/${thread.tracee.tid}/fd/${fd}`);
    return current?.ino === stats.ino && current.dev === stats.dev;
  };
}

/** Options of a write. */
interface WriteOptions {
  /** The offset, or null to use and advance the file position. */
  readonly at: number | null;
  /** Whether to write at the end of the file. */
  readonly appends?: boolean;
  readonly syncs?: 'data' | 'all' | null;
}

/** The maximum file size of ext4 with 4 KiB blocks. */
const MAX_FILE_SIZE = 2 ** 44;

/** The number of bytes that RLIMIT_FSIZE allows from offset `begin`. Sends SIGXFSZ if the limit is already reached. */
export function bytesBelowSizeLimit({ process }: Thread, begin: number): number {
  const { soft } = process.limits.get(RLIMIT_FSIZE)!;
  const limit = soft === RLIM_INFINITY ? MAX_FILE_SIZE : Number(soft);
  if (begin >= limit && soft !== RLIM_INFINITY)
    process.signals.receive(signalFrom(identityOf(process), SIGXFSZ));
  return Math.max(0, Math.min(limit, MAX_FILE_SIZE) - begin);
}

/** The logical block size of the disk. O_DIRECT needs offsets, lengths and addresses that are multiples of it. */
const SECTOR_BYTES = 512;

/** Whether O_DIRECT rejects a transfer. */
export function isMisaligned(
  { isDirect }: Pick<OpenFile, 'isDirect'>,
  begin: number,
  from: readonly IoBuffer[],
): boolean {
  if (!isDirect || totalLength(from) === 0) return false;
  const numbers = from.flatMap(({ address, length }) => (length === 0 ? [] : [address, length]));
  return [begin, ...numbers].some((number) => number % SECTOR_BYTES !== 0);
}

/** For each thread, the range of its latest write with O_SYNC or O_DSYNC. */
const synchronousWrites = new WeakMap<Thread, SyncTarget>();

/** Makes the thread wait until the `length` bytes that it has written are durable. */
function beginSynchronousWrite(
  thread: Thread,
  { path, stats, syncs }: OpenFile,
  { fd, begin, length }: { readonly fd: number; readonly begin: number; readonly length: number },
): Outcome {
  const target: SyncTarget = { path, stats, fd, dataOnly: syncs === 'data', range: [begin, begin + length] };
  thread.done = length;
  synchronousWrites.set(thread, target);
  return beginSync(thread, [target]);
}

/** The outcome of a call that has written its bytes, and waits for their sync. */
export function continueSynchronousWrite(thread: Thread): Outcome {
  return thread.hasTimedOut ? finishSync(thread, [synchronousWrites.get(thread)!]) || thread.done : WAITS;
}

/** Returns the result of `putInFile`, after a sync if the file was opened with O_SYNC or O_DSYNC. */
export function syncIfRequired(thread: Thread, fd: number, begin: number, length: number): Outcome {
  const file = outside(() => openFile(thread, fd));
  if (file === null || file.syncs === null) return length;
  return beginSynchronousWrite(thread, file, { fd, begin, length });
}

/** Writes to a file through the disk's undo journal instead of the real kernel, so that a power loss can undo the write. */
export function writeFile(thread: Thread, from: readonly IoBuffer[], options: WriteOptions): Outcome {
  const fd = thread.int(0);
  const { disk, files } = thread.process.machine;
  const { policy } = disk;
  const file = outside(() => openFile(thread, fd, options.appends ? null : options.at));
  if (file === null) return PASS_THROUGH;
  if (thread.isSyncing) return continueSynchronousWrite(thread);
  const syncs = file.syncs === 'all' ? 'all' : (options.syncs ?? file.syncs);
  const begin = file.appends || options.appends ? file.size : (options.at ?? file.position);
  if (isMisaligned(file, begin, from)) return ERRNO.EINVAL;
  const requested = totalLength(from);
  const admitted = disk.admit(file.stats, begin, requested);
  if (disk.space.writeFails(requested, admitted)) return ERRNO.ENOSPC;
  if (admitted < requested) thread.process.machine.diskErrors.noteResult(ERRNO.ENOSPC, thread);
  if (policy.eioShare === undefined && drawIoError(thread, fd)) return ERRNO.EIO;
  if (options.at !== null && options.at < 0) return ERRNO.EINVAL;
  const total = requested === 0 ? 0 : Math.min(admitted, bytesBelowSizeLimit(thread, begin));
  if (total === 0 && requested > 0) return ERRNO.EFBIG;
  const isOpen = stillOpen(thread, fd, file);
  let done = 0;
  while (done < total) {
    const bytes = gather(thread, from, done).subarray(0, total - done);
    if (bytes.length === 0) break;
    outside(() => disk.write(file.path, bytes, begin + done, file.stats, isOpen));
    done += bytes.length;
  }
  if (done === 0 && total > 0) return ERRNO.EFAULT;
  if (done > 0) files.times.modified(file.stats);
  const SEEK_SET = 0;
  if (options.at === null) seek(thread, begin + done, SEEK_SET);
  if (syncs === null || done === 0) return done;
  return beginSynchronousWrite(thread, { ...file, syncs }, { fd, begin, length: done });
}

/** Writes bytes to a program's open file at an offset. Returns the byte count or an errno. */
export function putInFile(thread: Thread, fd: number, bytes: Buffer, at: number): number {
  const { disk, files } = thread.process.machine;
  const file = outside(() => openFile(thread, fd));
  if (file === null) return outside(() => writeUnjournaled(thread, fd, bytes, at));
  const begin = file.appends ? file.size : at;
  if (isMisaligned(file, begin, [{ address: 0, length: bytes.length }])) return ERRNO.EINVAL;
  const admitted = disk.admit(file.stats, begin, bytes.length);
  if (disk.space.writeFails(bytes.length, admitted)) return ERRNO.ENOSPC;
  if (admitted < bytes.length) thread.process.machine.diskErrors.noteResult(ERRNO.ENOSPC);
  const room = Math.min(admitted, bytesBelowSizeLimit(thread, begin));
  if (room === 0 && bytes.length > 0) return ERRNO.EFBIG;
  outside(() =>
    disk.write(file.path, bytes.subarray(0, room), begin, file.stats, stillOpen(thread, fd, file)),
  );
  files.times.modified(file.stats);
  return room;
}

/** Writes to devices and to in-memory files, as in /dev/shm. These writes are not journaled. */
function writeUnjournaled(thread: Thread, fd: number, bytes: Buffer, at: number): number {
  try {
    const { flags } = openState(thread, fd);
    if ((flags & O_ACCMODE) === 0) return ERRNO.EBADF;
    const file = openIgnoringPermissions(
      `/proc/${thread.tracee.tid}/fd/${fd}`,
      O_WRONLY | (flags & O_APPEND),
    );
    try {
      return writeSync(file, bytes, 0, bytes.length, at);
    } finally {
      closeSync(file);
    }
  } catch (error) {
    return (error as NodeJS.ErrnoException).errno ?? ERRNO.EBADF;
  }
}

// Flags of pwritev2(2).
const RWF_DSYNC = 2;
const RWF_SYNC = 4;
const RWF_APPEND = 16;
const KNOWN_FLAGS = 0xff;

// Modes of fallocate(2).
const FALLOC_FL_KEEP_SIZE = 1;
const FALLOC_FL_PUNCH_HOLE = 2;

export const FILE_WRITE_CALLS: HandlerTable = {
  pwrite64: (thread) => writeFile(thread, singleBuffer(thread), { at: thread.long(3) }),
  pwritev: (thread) =>
    writeFile(thread, readIovecs(thread, thread.argument(1), thread.int(2)), { at: thread.long(3) }),
  pwritev2(thread) {
    const flags = thread.int(5);
    if ((flags & ~KNOWN_FLAGS) !== 0) return ERRNO.EOPNOTSUPP;
    const from = readIovecs(thread, thread.argument(1), thread.int(2));
    const at = thread.long(3) === -1 ? null : thread.long(3);
    const syncs = (flags & RWF_SYNC) !== 0 ? 'all' : (flags & RWF_DSYNC) !== 0 ? 'data' : null;
    const { description } = thread;
    if (description !== undefined) return at === null ? writeTo(thread, description, from) : ERRNO.ESPIPE;
    return writeFile(thread, from, { at, appends: (flags & RWF_APPEND) !== 0, syncs });
  },
  ftruncate: (thread) => (thread.long(1) < 0 ? ERRNO.EINVAL : resize(thread, thread.argument(1))),
  fallocate,
};

/** Applies fallocate(2) to the disk model. A punched hole is filled with zeros. */
function fallocate(thread: Thread): Outcome {
  const mode = thread.int(1);
  const [begin, length] = [thread.long(2), thread.long(3)];
  if (begin < 0 || length <= 0) return ERRNO.EINVAL;
  if ((mode & ~(FALLOC_FL_KEEP_SIZE | FALLOC_FL_PUNCH_HOLE)) !== 0) return ERRNO.EOPNOTSUPP;
  if (begin + length > MAX_FILE_SIZE) return ERRNO.EFBIG;
  const file = outside(() => openFile(thread, thread.int(0)));
  if (file === null) return PASS_THROUGH;
  const { disk } = thread.process.machine;
  if ((mode & FALLOC_FL_PUNCH_HOLE) !== 0) {
    if ((mode & FALLOC_FL_KEEP_SIZE) === 0) return ERRNO.EOPNOTSUPP;
    const end = Math.min(begin + length, file.size);
    if (begin < end) outside(() => disk.write(file.path, Buffer.alloc(end - begin), begin));
    disk.space.punched(idOf(file.stats), file.size, begin, length);
    // The journal has the old bytes. The real hole only matters to SEEK_HOLE and SEEK_DATA.
    thread.native();
    return 0;
  }
  const fits = disk.space.allocate(idOf(file.stats), file.size, begin, length);
  const end = fits ? begin + length : disk.space.sizeAfterFailedAllocate(file.size, begin, length);
  const outcome = (mode & FALLOC_FL_KEEP_SIZE) !== 0 || end <= file.size ? 0 : resize(thread, end, true);
  return fits ? outcome : ERRNO.ENOSPC;
}

function resize(thread: Thread, size: number, isAllocated = false): Outcome {
  const file = outside(() => openFile(thread, thread.int(0)));
  if (file === null) return PASS_THROUGH;
  const { disk, files } = thread.process.machine;
  if (size > file.size && bytesBelowSizeLimit(thread, size - 1) === 0) return ERRNO.EFBIG;
  if (size > file.size && !isAllocated && disk.space.callFails('grow')) return ERRNO.ENOSPC;
  outside(() => disk.resize(file.path, size));
  files.times.modified(file.stats);
  return 0;
}
