import { closeSync, readSync, type Stats, statSync } from 'node:fs';
import { outside } from '../../../../core/determinism/thread-state.ts';
import { openIgnoringPermissions } from '../../../local/disk/ignore-permissions.ts';
import { ChannelEnd } from '../../descriptors/byte-channel.ts';
import type { Description } from '../../descriptors/description.ts';
import { isSocket } from '../../descriptors/socket.ts';
import { openState } from '../../disk/open-state.ts';
import { CallError } from '../../kernel/call-error.ts';
import { ERRNO } from '../../kernel/errno.ts';
import { O_APPEND, O_WRONLY } from '../../kernel/files/open-flags.ts';
import type { Outcome, Thread } from '../../kernel/kernel.ts';
import { CALL } from '../../trace/calls.ts';
import type { Handler, HandlerTable } from '../handler.ts';
import { accessOf } from '../open-descriptor.ts';
import { raiseSigpipe, readFrom, waitToRead, waitToWrite } from './bytes.ts';
import { continueSynchronousWrite, putInFile, syncIfRequired } from './file-writes.ts';
import { gather, readIovecs } from './io-buffers.ts';

/** The maximum number of bytes per transfer. */
const MAX_BYTES = 1 << 18;

/** The largest double below 2^63, which is the limit of file offsets. */
const MAX_OFFSET = 2 ** 63 - 1_024;

/** The source or the destination of a transfer. */
interface End {
  readonly fd: number;
  /** Undefined for a file. */
  readonly description: Description | undefined;
  /** The address of an explicit file offset, or 0 to use and advance the file position. */
  readonly offsetAt: number;
}

/** Validates one end of a transfer. Fails the call if the descriptor is not open in the required direction. */
function endOf(thread: Thread, fd: number, offsetAt: number, use: 'reads' | 'writes'): End {
  const description = thread.process.table.get(fd);
  const end = { fd, description, offsetAt };
  if (description instanceof ChannelEnd) {
    if ((use === 'reads' ? description.incoming : description.outgoing) === null)
      throw new CallError(ERRNO.EBADF);
  } else if (description === undefined) {
    const access = accessOf(thread, fd);
    if (access === null || access === (use === 'reads' ? O_WRONLY : 0)) throw new CallError(ERRNO.EBADF);
    if (offsetAt !== 0 && offsetOf(thread, end) < 0) throw new CallError(ERRNO.EINVAL);
  }
  return end;
}

function offsetOf(thread: Thread, { fd, offsetAt }: End): number {
  if (offsetAt !== 0) return Number(thread.copy(offsetAt, 8).readBigInt64LE(0));
  return outside(() => openState(thread, fd)).position;
}

/** Stores a file's new offset after a transfer. */
function setOffset(thread: Thread, { fd, description, offsetAt }: End, offset: number): void {
  const SEEK_SET = 0;
  if (description !== undefined) return;
  if (offsetAt === 0) thread.native({ 0: fd, 1: offset, 2: SEEK_SET }, CALL.lseek);
  else {
    const bytes = Buffer.alloc(8);
    bytes.writeBigInt64LE(BigInt(offset));
    thread.put(offsetAt, bytes);
  }
}

/** Reads the available bytes without consuming them, or returns an errno. */
function peekSource(thread: Thread, from: End, length: number): Uint8Array | number {
  const { description, fd } = from;
  if (description instanceof ChannelEnd) return peekChannel(description, length);
  if (description !== undefined) return isSocket(description) ? description.peek(length) : ERRNO.EINVAL;
  return outside(() => {
    const readable = readableLength(thread, from, length);
    if (readable === 0) return ERRNO.EIO;
    const bytes = Buffer.alloc(readable);
    const file = openIgnoringPermissions(`/proc/${thread.tracee.tid}/fd/${fd}`, 'r');
    try {
      return bytes.subarray(0, readSync(file, bytes, 0, bytes.length, offsetOf(thread, from)));
    } finally {
      closeSync(file);
    }
  });
}

/** How many of the next `length` bytes of a file come before its first bad block. */
function readableLength(thread: Thread, from: End, length: number): number {
  const { disk } = thread.process.machine;
  if (!disk.hasBadBlocks) return length;
  const begin = offsetOf(thread, from);
  const badOffset = disk.firstUnreadable(statsOf(thread, from), begin, length);
  return badOffset === null ? length : Math.max(0, badOffset - begin);
}

function peekChannel(end: ChannelEnd, length: number): Uint8Array | number {
  const { incoming } = end;
  if (incoming === null) return ERRNO.EBADF;
  return incoming.isEmpty ? end.read(length) : incoming.peek(length);
}

/** Moves bytes between descriptors without passing them through the program. With `keeps`, as in tee(2), the source keeps them. */
function transfer(
  thread: Thread,
  from: End,
  to: End,
  length: number,
  { waits = true, keeps = false } = {},
): Outcome {
  const [begin, end] = [from, to].map((side) =>
    side.description === undefined ? offsetOf(thread, side) : 0,
  );
  if (begin! + length > MAX_OFFSET || end! + length > MAX_OFFSET) return ERRNO.EINVAL;
  if (length === 0) return 0;
  const bytes = peekSource(thread, from, Math.min(length, MAX_BYTES));
  if (bytes === ERRNO.EAGAIN && waits && from.description?.blocks)
    return waitToRead(thread, from.description);
  if (typeof bytes === 'number') return bytes;
  if (bytes.length === 0) {
    if (from.offsetAt !== 0) setOffset(thread, from, offsetOf(thread, from));
    return 0;
  }
  const written =
    to.description === undefined
      ? putInFile(thread, to.fd, Buffer.from(bytes), end!)
      : to.description.write(Uint8Array.from(bytes));
  if (written === ERRNO.EAGAIN && waits && to.description?.blocks) return waitToWrite(thread, to.description);
  if (written === ERRNO.EPIPE) raiseSigpipe(thread);
  if (written <= 0) return written;
  if (!keeps) from.description?.read(written);
  setOffset(thread, from, begin! + written);
  setOffset(thread, to, end! + written);
  return to.description === undefined ? syncIfRequired(thread, to.fd, end!, written) : written;
}

const isPipe = ({ description }: End): boolean => description instanceof ChannelEnd && !isSocket(description);

const channelOf = ({ description }: End) =>
  description instanceof ChannelEnd ? (description.incoming ?? description.outgoing) : null;

const appends = (thread: Thread, { description, fd }: End): boolean =>
  description === undefined && (outside(() => openState(thread, fd)).flags & O_APPEND) !== 0;

const statsOf = (thread: Thread, { fd }: End): Stats =>
  outside(() => statSync(`/proc/${thread.tracee.tid}/fd/${fd}`));

/** Whether a copy of `length` bytes within one file would overwrite its own source. */
function overlaps(thread: Thread, from: End, to: End, length: number): boolean {
  const [source, target] = [statsOf(thread, from), statsOf(thread, to)];
  if (source.dev !== target.dev || source.ino !== target.ino) return false;
  const begin = offsetOf(thread, from);
  return Math.abs(begin - offsetOf(thread, to)) < Math.min(length, source.size - begin);
}

/** Wraps the handler of a call that may write to a file, and then wait for its sync. */
const toFile =
  (handler: Handler): Handler =>
  (thread) =>
    thread.isSyncing ? continueSynchronousWrite(thread) : handler(thread);

const SPLICE_F_NONBLOCK = 2;

export const TRANSFER_CALLS: HandlerTable = {
  sendfile: toFile((thread) => {
    const from = endOf(thread, thread.int(1), thread.argument(2), 'reads');
    const to = endOf(thread, thread.int(0), 0, 'writes');
    if (from.description !== undefined || statsOf(thread, from).isDirectory() || appends(thread, to))
      return ERRNO.EINVAL;
    return transfer(thread, from, to, thread.argument(3));
  }),
  splice: toFile((thread) => {
    const from = endOf(thread, thread.int(0), thread.argument(1), 'reads');
    const to = endOf(thread, thread.int(2), thread.argument(3), 'writes');
    if (!isPipe(from) && !isPipe(to)) return ERRNO.EINVAL;
    if (appends(thread, to) || (isPipe(from) && channelOf(from) === channelOf(to))) return ERRNO.EINVAL;
    if ((isPipe(from) && from.offsetAt !== 0) || (isPipe(to) && to.offsetAt !== 0)) return ERRNO.ESPIPE;
    return transfer(thread, from, to, thread.argument(4), {
      waits: (thread.int(5) & SPLICE_F_NONBLOCK) === 0,
    });
  }),
  tee(thread) {
    const from = endOf(thread, thread.int(0), 0, 'reads');
    const to = endOf(thread, thread.int(1), 0, 'writes');
    const isSame = channelOf(from) === channelOf(to);
    if (!isPipe(from) || !isPipe(to) || isSame) return ERRNO.EINVAL;
    return transfer(thread, from, to, thread.argument(2), {
      waits: (thread.int(3) & SPLICE_F_NONBLOCK) === 0,
      keeps: true,
    });
  },
  vmsplice(thread) {
    const { description: end } = thread;
    if (!(end instanceof ChannelEnd) || isSocket(end)) return ERRNO.EBADF;
    const memory = readIovecs(thread, thread.argument(1), thread.int(2));
    if (end.outgoing === null) return readFrom(thread, end, memory);
    const written = end.write(gather(thread, memory));
    const waits = end.blocks && (thread.int(3) & SPLICE_F_NONBLOCK) === 0;
    return written === ERRNO.EAGAIN && waits ? waitToWrite(thread, end) : written;
  },
  copy_file_range: toFile((thread) => {
    const from = endOf(thread, thread.int(0), thread.argument(1), 'reads');
    const to = endOf(thread, thread.int(2), thread.argument(3), 'writes');
    if (from.description !== undefined || to.description !== undefined || thread.int(5) !== 0)
      return ERRNO.EINVAL;
    if (statsOf(thread, from).isDirectory()) return ERRNO.EISDIR;
    if (appends(thread, to)) return ERRNO.EBADF;
    if (overlaps(thread, from, to, thread.argument(4))) return ERRNO.EINVAL;
    return transfer(thread, from, to, thread.argument(4));
  }),
};
