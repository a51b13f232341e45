import { MILLISECOND, type Nanos } from '../../../core/world/nanos.ts';
import { type Description, eventsFor, POLLIN, POLLNVAL, POLLOUT } from '../descriptors/description.ts';
import { EPOLLEXCLUSIVE, Epoll, EVENT_BYTES, EVENT_DATA } from '../descriptors/epoll.ts';
import { CallError } from '../kernel/call-error.ts';
import { ERRNO } from '../kernel/errno.ts';
import type { Outcome, Thread } from '../kernel/kernel.ts';
import { timespecOf } from '../kernel/time/clock.ts';
import { MASK_BYTES } from '../kernel/waiting-thread.ts';
import { EPOLL_EVENTS } from './allow-lists/files.ts';
import type { Handler, HandlerTable } from './handler.ts';
import { isOpen, isUsable } from './open-descriptor.ts';
import { timeoutAt, within } from './timeouts.ts';

/** A regular file is always ready. */
const FILE_EVENTS = POLLIN | POLLOUT;

/** The maximum number of descriptors per call. It equals the highest `RLIMIT_NOFILE` on most machines. */
const MAX_DESCRIPTORS = 1 << 20;

/** The poll events that a descriptor is ready for, or null if it is not open. */
function readyEvents(thread: Thread, fd: number): number | null {
  const description = thread.process.table.get(fd);
  if (description !== undefined) return description.ready;
  return isOpen(thread, fd) ? FILE_EVENTS : null;
}

/** Converts the millisecond timeout of poll(2) and epoll_wait(2). Null means no timeout. */
function millis(timeout: number): Nanos | null {
  return timeout < 0 ? null : timeout * MILLISECOND;
}

/** Writes the remaining time back to the timeout argument, as Linux does (select(2)). */
function writeRemaining(thread: Thread, address: number, unit: 1 | 1_000): void {
  const timeout = timeoutAt(thread, address, unit);
  if (timeout === null || timeout === 0) return;
  const remaining = thread.hasTimedOut ? 0 : thread.process.machine.trueTimeUntil(within(thread, timeout)!);
  thread.write(address, timespecOf(remaining, unit));
}

/** Installs a temporary signal mask for the wait. `size` must be the size of the kernel's mask. */
function setTemporaryMask(thread: Thread, mask: number, size: number): void {
  if (mask !== 0 && size !== MASK_BYTES) throw new CallError(ERRNO.EINVAL);
  thread.setTemporaryMask(mask);
}

/** Builds a handler of the epoll_wait(2) family. `mask` is the index of the signal mask argument, if there is one. */
const epollWait =
  (mask: number | null, timeoutOf = (thread: Thread): Nanos | null => millis(thread.int(3))): Handler =>
  (thread) => {
    const epoll = thread.description;
    if (!(epoll instanceof Epoll))
      return epoll === undefined && !isOpen(thread, thread.int(0)) ? ERRNO.EBADF : ERRNO.EINVAL;
    if (thread.int(2) <= 0) return ERRNO.EINVAL;
    if (mask !== null) setTemporaryMask(thread, thread.argument(mask), thread.argument(mask + 1));
    const timeout = timeoutOf(thread);
    thread.process.timeSlice.poll = thread.int(0);
    const events = epoll.take(thread.int(2));
    if (events.length > 0) {
      thread.put(thread.argument(1), events);
      return events.length / EVENT_BYTES;
    }
    if (thread.hasTimedOut || (timeout === 0 && !thread.isInterrupted)) return 0;
    const adjusted = timeout && thread.process.sysmon?.pollTimeout(thread, timeout);
    return thread.waitFor([epoll], within(thread, adjusted ?? timeout));
  };

/** poll(2). A null `timeout` waits indefinitely. */
function poll(thread: Thread, timeout: Nanos | null): Outcome {
  const [address, count] = [thread.argument(0), thread.argument(1)];
  if (count > MAX_DESCRIPTORS) return ERRNO.EINVAL;
  const requested = thread.copy(address, 8 * count);
  const descriptions: Description[] = [];
  let ready = 0;
  for (let at = 0; at < requested.length; at += 8) {
    const fd = requested.readInt32LE(at);
    const description = thread.process.table.get(fd);
    if (description !== undefined) descriptions.push(description);
    const events =
      fd < 0 ? 0 : eventsFor(readyEvents(thread, fd) ?? POLLNVAL, requested.readUInt16LE(at + 4));
    requested.writeUInt16LE(events, at + 6);
    if (events !== 0) ready++;
  }
  if (ready === 0 && !thread.hasTimedOut && (timeout !== 0 || thread.isInterrupted))
    return thread.waitFor(descriptions, within(thread, timeout));
  thread.put(address, requested);
  return ready;
}

/** select(2). The three bit sets ask for readability, writability and exceptional conditions. */
function select(thread: Thread, unit: 1 | 1_000): Outcome {
  const count = thread.int(0);
  if (count < 0) return ERRNO.EINVAL;
  const timeout = timeoutAt(thread, thread.argument(4), unit);
  let hasBadDescriptor = false;
  const bytes = Math.ceil(count / 64) * 8;
  const descriptions = new Set<Description>();
  let ready = 0;
  const resultSets = [POLLIN | 0x18, POLLOUT | 0x8, 0x2].map((events, i) => {
    const address = thread.argument(1 + i);
    const requested = address === 0 ? Buffer.alloc(0) : thread.copy(address, bytes);
    const resultSet = Buffer.alloc(requested.length);
    for (let fd = 0; fd < count && requested.length > 0; fd++) {
      if ((requested[fd >> 3]! & (1 << (fd & 7))) === 0) continue;
      const description = thread.process.table.get(fd);
      if (description !== undefined) descriptions.add(description);
      const readiness = readyEvents(thread, fd);
      hasBadDescriptor ||= readiness === null;
      if (((readiness ?? 0) & events) === 0) continue;
      resultSet[fd >> 3]! |= 1 << (fd & 7);
      ready++;
    }
    return { address, resultSet };
  });
  if (hasBadDescriptor) return ERRNO.EBADF;
  if (ready === 0 && !thread.hasTimedOut && (timeout !== 0 || thread.isInterrupted))
    return thread.waitFor([...descriptions], within(thread, timeout));
  for (const { address, resultSet } of resultSets) if (address !== 0) thread.put(address, resultSet);
  return ready;
}

export const POLL_CALLS: HandlerTable = {
  epoll_wait: epollWait(null),
  epoll_pwait: epollWait(4),
  epoll_pwait2: epollWait(4, (thread) => timeoutAt(thread, thread.argument(3), 1)),
  epoll_ctl(thread) {
    const { table } = thread.process;
    const epoll = table.get(thread.int(0));
    const fd = thread.int(2);
    const description = table.get(fd);
    // A regular file is always ready, so epoll rejects it.
    if (description === undefined) return isUsable(thread, fd) ? ERRNO.EPERM : ERRNO.EBADF;
    if (!(epoll instanceof Epoll) || epoll === description)
      return epoll === undefined && !isOpen(thread, thread.int(0)) ? ERRNO.EBADF : ERRNO.EINVAL;
    const [EPOLL_CTL_ADD, EPOLL_CTL_DEL, EPOLL_CTL_MOD] = [1, 2, 3];
    if (![EPOLL_CTL_ADD, EPOLL_CTL_DEL, EPOLL_CTL_MOD].includes(thread.int(1))) return ERRNO.EINVAL;
    if (thread.int(1) === EPOLL_CTL_DEL) return epoll.remove(fd, description);
    const event = thread.copy(thread.argument(3), EVENT_BYTES);
    EPOLL_EVENTS.check(thread, event.readUInt32LE(0));
    const isExclusive = (event.readUInt32LE(0) & EPOLLEXCLUSIVE) !== 0;
    if (isExclusive && thread.int(1) === EPOLL_CTL_MOD) return ERRNO.EINVAL;
    const method = thread.int(1) === EPOLL_CTL_ADD ? 'add' : 'modify';
    return epoll[method](fd, description, event.readUInt32LE(0), event.subarray(EVENT_DATA));
  },
  poll: (thread) => poll(thread, millis(thread.int(2))),
  ppoll(thread) {
    const timeout = timeoutAt(thread, thread.argument(2), 1);
    setTemporaryMask(thread, thread.argument(3), thread.argument(4));
    thread.remainingAddress = thread.argument(2);
    const result = poll(thread, timeout);
    if (typeof result === 'number') writeRemaining(thread, thread.argument(2), 1);
    return result;
  },
  select(thread) {
    thread.remainingAddress = thread.argument(4);
    thread.remainingUnit = 1_000;
    const result = select(thread, 1_000);
    if (typeof result === 'number') writeRemaining(thread, thread.argument(4), 1_000);
    return result;
  },
  pselect6(thread) {
    // The last argument points to the address and the size of the mask.
    const maskArgument = thread.argument(5) === 0 ? null : thread.copy(thread.argument(5), 16);
    const [mask, size] =
      maskArgument === null ? [0, 0] : [0, 8].map((at) => Number(maskArgument.readBigUInt64LE(at)));
    setTemporaryMask(thread, mask!, size!);
    thread.remainingAddress = thread.argument(4);
    const result = select(thread, 1);
    if (typeof result === 'number') writeRemaining(thread, thread.argument(4), 1);
    return result;
  },
};
