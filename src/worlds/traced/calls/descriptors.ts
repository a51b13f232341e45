import { MILLISECOND } from '../../../core/world/nanos.ts';
import { ChannelEnd, newPipe } from '../descriptors/byte-channel.ts';
import type { Description } from '../descriptors/description.ts';
import { Epoll } from '../descriptors/epoll.ts';
import { newPair } from '../descriptors/paired-socket.ts';
import { EventCounter, TimerDescription } from '../descriptors/small.ts';
import { isSocket } from '../descriptors/socket.ts';
import { ERRNO } from '../kernel/errno.ts';
import { O_ACCMODE, O_CLOEXEC, O_DIRECT, O_NONBLOCK } from '../kernel/files/open-flags.ts';
import { type Outcome, PASS_THROUGH, type Process, type Thread } from '../kernel/kernel.ts';
import { durationOf, isTime, timespecOf } from '../kernel/time/clock.ts';
import { ownershipBy } from '../kernel/users/permissions.ts';
import { PIPE_FLAGS } from './allow-lists/files.ts';
import { takeSyncError } from './files/sync-errors.ts';
import type { Handler, HandlerTable } from './handler.ts';
import { ioSignalCommand, O_ASYNC, setAsync, stopIoSignals } from './io-signals.ts';
import { isOpen } from './open-descriptor.ts';
import { socketIoctl } from './sockets/ioctls.ts';
import { creatorOf } from './sockets/socket-handler.ts';

/**
 * Binds an emulated description to a real descriptor. The real descriptor only reserves the number and holds options. It is never
 * read or written.
 */
export function bindDescription(thread: Thread, fd: number, description: Description, flags: number): number {
  if (fd < 0) return fd;
  description.blocks = (flags & O_NONBLOCK) === 0;
  if (thread.process.machine.files.owners !== null) description.ownership ??= ownershipBy(thread.credentials);
  thread.process.table.set(fd, description, (flags & O_CLOEXEC) !== 0);
  return fd;
}

const createHandler =
  (make: (thread: Thread) => Description, flags: number | null): Handler =>
  (thread) =>
    bindDescription(thread, thread.native(), make(thread), flags === null ? 0 : thread.int(flags));

const pipe =
  (flags: number | null): Handler =>
  (thread) => {
    const result = thread.native();
    if (result === 0)
      bindBothEnds(thread, thread.argument(0), newPipe(), flags === null ? 0 : thread.int(flags));
    return result;
  };

function bindBothEnds(thread: Thread, address: number, ends: readonly Description[], flags: number): void {
  const fds = thread.copy(address, 8);
  for (const [i, end] of ends.entries()) bindDescription(thread, fds.readInt32LE(4 * i), end, flags);
}

const EFD_SEMAPHORE = 1;
const eventfdHandler = (flags: number | null): Handler =>
  createHandler(
    (thread) => new EventCounter(thread.int(0), flags !== null && (thread.int(flags) & EFD_SEMAPHORE) !== 0),
    flags,
  );

/** Updates the table after the real kernel has duplicated a descriptor. */
function onDuplicated(thread: Thread, result: number, closesOnExec: boolean): number {
  if (result < 0) return result;
  const { table } = thread.process;
  const description = table.get(thread.int(0));
  if (description === undefined) table.close(result);
  else if (result !== thread.int(0)) table.set(result, description, closesOnExec);
  return result;
}

const CLOSE_RANGE_CLOEXEC = 4;
const FIOASYNC = 0x5452;

export const DESCRIPTOR_CALLS: HandlerTable = {
  pipe: pipe(null),
  pipe2: pipe(1),
  socketpair(thread) {
    const result = thread.native();
    const SOCK_TYPE_MASK = 0xf;
    const ends = newPair(thread.int(1) & SOCK_TYPE_MASK, creatorOf(thread));
    if (result === 0) bindBothEnds(thread, thread.argument(3), ends, thread.int(1));
    return result;
  },
  eventfd: eventfdHandler(null),
  eventfd2: eventfdHandler(1),
  epoll_create: createHandler(() => new Epoll(), null),
  epoll_create1: createHandler(() => new Epoll(), 0),
  timerfd_create(thread) {
    const result = thread.native();
    const { machine } = thread.process;
    return bindDescription(
      thread,
      result,
      new TimerDescription(thread.int(0), () => machine.now),
      thread.int(1),
    );
  },
  timerfd_settime(thread) {
    const timer = timerOf(thread);
    if (typeof timer === 'number') return timer;
    const { machine } = thread.process;
    const times = thread.copy(thread.argument(2), 32);
    const initial = times.subarray(16);
    const KNOWN_FLAGS = 3;
    if (!isTime(times) || !isTime(initial) || (thread.int(1) & ~KNOWN_FLAGS) !== 0) return ERRNO.EINVAL;
    const interval = durationOf(times);
    if (thread.argument(3) !== 0) writeTimer(thread, thread.argument(3), timer);
    if (durationOf(initial) === 0) {
      timer.set(null, interval);
      return 0;
    }
    const TFD_TIMER_ABSTIME = 1;
    const isAbsolute = (thread.int(1) & TFD_TIMER_ABSTIME) !== 0;
    let deadline = isAbsolute ? machine.when(timer.clock, initial) : machine.after(durationOf(initial));
    timer.set((onExpiry) => {
      const at = machine.now + machine.trueTimeUntil(deadline);
      deadline = { ...deadline, at: deadline.at + interval };
      return { alarm: machine.at(at, onExpiry), at };
    }, interval);
    return 0;
  },
  timerfd_gettime(thread) {
    const timer = timerOf(thread);
    return typeof timer === 'number' ? timer : writeTimer(thread, thread.argument(1), timer);
  },
  close(thread) {
    stopIoSignals(thread.process, thread.int(0));
    thread.process.table.close(thread.int(0));
    takeSyncError(thread, thread.int(0));
    thread.process.machine.disk.closing(`/proc/${thread.tracee.tid}/fd/${thread.int(0)}`);
    return PASS_THROUGH;
  },
  close_range(thread) {
    const { table } = thread.process;
    const [first, last] = [thread.int(0) >>> 0, thread.int(1) >>> 0];
    if ((thread.int(2) & CLOSE_RANGE_CLOEXEC) === 0) table.closeRange(first, last);
    else table.closeRangeOnExec(first, last);
    return PASS_THROUGH;
  },
  dup: (thread) => onDuplicated(thread, thread.native(), false),
  dup2: (thread) => onDuplicated(thread, thread.native(), false),
  dup3: (thread) => onDuplicated(thread, thread.native(), (thread.int(2) & O_CLOEXEC) !== 0),
  fcntl,
  ioctl,
  flock(thread) {
    const LOCK_NB = 4;
    const result = thread.native({ 1: thread.int(1) | LOCK_NB });
    return result === ERRNO.EAGAIN && (thread.int(1) & LOCK_NB) === 0 ? waitForLock(thread) : result;
  },
};

function timerOf(thread: Thread): TimerDescription | number {
  const timer = thread.process.table.get(thread.int(0));
  if (timer instanceof TimerDescription) return timer;
  return timer === undefined && !isOpen(thread, thread.int(0)) ? ERRNO.EBADF : ERRNO.EINVAL;
}

/** Writes a timer's interval and remaining time as a `struct itimerspec`, or as a `struct itimerval` if `unit` is 1,000. */
export function writeTimer(
  thread: Thread,
  address: number,
  { interval, left }: Pick<TimerDescription, 'interval' | 'left'>,
  unit: 1 | 1_000 = 1,
): number {
  thread.put(address, Buffer.concat([interval, left].map((time) => timespecOf(time, unit))));
  return 0;
}

/** The interval at which a contended file lock is retried. */
const LOCK_RETRY = MILLISECOND;

/** The size of a `struct flock`. */
const LOCK_BYTES = 32;

function waitForLock(thread: Thread): Outcome {
  return thread.waitFor([], thread.process.machine.after(LOCK_RETRY));
}

function fcntl(thread: Thread): Outcome {
  const [fd, command, argument] = [thread.int(0), thread.int(1), thread.int(2)];
  const { table } = thread.process;
  const description = table.get(fd);
  switch (command) {
    case 0: // F_DUPFD
      return onDuplicated(thread, thread.native(), false);
    case 1030: // F_DUPFD_CLOEXEC
      return onDuplicated(thread, thread.native(), true);
    case 2: // F_SETFD
      table.closeOnExec(fd, (argument & 1) !== 0);
      return PASS_THROUGH;
    case 3: {
      // F_GETFL
      if (description === undefined || description.access === null) return PASS_THROUGH;
      const blocks = description.blocks ? 0 : O_NONBLOCK;
      return (thread.native() & ~(O_ACCMODE | O_NONBLOCK)) | description.access | blocks;
    }
    case 4: // F_SETFL
      if (description instanceof ChannelEnd && !isSocket(description))
        PIPE_FLAGS.check(thread, argument & O_DIRECT);
      if (description !== undefined) description.blocks = (argument & O_NONBLOCK) === 0;
      setAsync(thread, fd, (argument & O_ASYNC) !== 0);
      return PASS_THROUGH;
    case 5: // F_GETLK
      return getLock(thread);
    case 1031: // F_SETPIPE_SZ
      return description instanceof ChannelEnd ? resizePipe(thread, description) : PASS_THROUGH;
    case 7: // F_SETLKW
    case 38: {
      // F_OFD_SETLKW. For both commands, `command - 1` is the non-blocking variant.
      const { process } = thread;
      const result = thread.native({ 1: command - 1 });
      const isContended = result === ERRNO.EAGAIN || result === ERRNO.EACCES;
      process.blockedByLockOf = isContended && command === 7 ? lockHolder(thread) : null;
      for (let other = process.blockedByLockOf; other !== null; other = other.blockedByLockOf)
        if (other === process) {
          process.blockedByLockOf = null;
          return ERRNO.EDEADLK;
        }
      thread.onInterrupt = () => {
        process.blockedByLockOf = null;
        return null;
      };
      return isContended ? waitForLock(thread) : result;
    }
    default:
      return ioSignalCommand(thread) ?? PASS_THROUGH;
  }
}

/** Returns the process that holds the lock for which the thread waits. */
function lockHolder(thread: Thread): Process | null {
  const F_GETLK = 5;
  const lock = thread.copy(thread.argument(2), LOCK_BYTES);
  const { machine } = thread.process;
  thread.native({ 1: F_GETLK, 2: machine.page.put(lock) });
  return machine.processes.get(machine.idOf(machine.page.get(LOCK_BYTES).readInt32LE(24))) ?? null;
}

const PAGE_SIZE = 4096;

/** F_SETPIPE_SZ. A pipe cannot shrink below the data that it holds. */
function resizePipe(thread: Thread, { incoming, outgoing }: ChannelEnd): number {
  const channel = (incoming ?? outgoing)!;
  // The capacity in pages is rounded up to a power of two.
  const pages = Math.max(1, thread.argument(2) / PAGE_SIZE);
  if (PAGE_SIZE * 2 ** (32 - Math.clz32(Math.ceil(pages) - 1)) < channel.bytes.size) return ERRNO.EBUSY;
  const size = thread.native();
  if (size > 0) channel.size = size;
  return size;
}

/** F_GETLK, with the lock holder's PID translated to its virtual PID. */
function getLock(thread: Thread): number {
  const PID_OFFSET = 24;
  const F_UNLCK = 2;
  const result = thread.native();
  if (result !== 0) return result;
  const lock = thread.copy(thread.argument(2), LOCK_BYTES);
  const id = lock.readInt32LE(PID_OFFSET);
  if (lock.readInt16LE(0) !== F_UNLCK && id > 0)
    thread.putInt(thread.argument(2) + PID_OFFSET, thread.process.machine.idOf(id));
  return result;
}

function ioctl(thread: Thread): Outcome {
  const fd = thread.int(0);
  const { table } = thread.process;
  const description = table.get(fd);
  switch (thread.int(1)) {
    case 0x5421: // FIONBIO
      if (description !== undefined) description.blocks = thread.readInt(thread.argument(2)) === 0;
      return PASS_THROUGH;
    case FIOASYNC:
      setAsync(thread, fd, thread.readInt(thread.argument(2)) !== 0);
      return PASS_THROUGH;
    case 0x5451: // FIOCLEX
      table.closeOnExec(fd, true);
      return PASS_THROUGH;
    case 0x5450: // FIONCLEX
      table.closeOnExec(fd, false);
      return PASS_THROUGH;
    case 0x541b: // FIONREAD
      if (description === undefined) return PASS_THROUGH;
      thread.putInt(thread.argument(2), description.readable);
      return 0;
    default:
      return description !== undefined && isSocket(description)
        ? socketIoctl(thread, description)
        : PASS_THROUGH;
  }
}
