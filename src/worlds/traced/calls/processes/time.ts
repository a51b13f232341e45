import { type Nanos, SECOND } from '../../../../core/world/nanos.ts';
import { CallError } from '../../kernel/call-error.ts';
import { ERRNO } from '../../kernel/errno.ts';
import type { Outcome, Process, Thread } from '../../kernel/kernel.ts';
import { durationOf, isTime, timespec, timespecOf } from '../../kernel/time/clock.ts';
import { sleepDeadline } from '../../kernel/time/short-sleeps.ts';
import { isCpuClock } from '../../kernel/time/timers.ts';
import { writeTimer } from '../descriptors.ts';
import type { HandlerTable } from '../handler.ts';
import { forbidden } from '../unsupported.ts';
import { liveProcessById } from './signals.ts';

const TIMER_ABSTIME = 1;

/** The clocks that clock_nanosleep(2) supports. */
const SLEEPING_CLOCKS: ReadonlySet<number> = new Set([0, 1, 2, 7, 8, 9, 11]);

const CLOCK_TAI = 11;
/** A clock ID that Linux has removed. */
const CLOCK_SGI_CYCLE = 10;

// Kinds of timers (setitimer(2)).
const ITIMER_REAL = 0;
const ITIMER_PROF = 2;

export const TIME_CALLS: HandlerTable = {
  clock_gettime(thread) {
    const { machine } = thread.process;
    const clock = thread.int(0);
    if (clock > CLOCK_TAI) return ERRNO.EINVAL;
    if (!isCpuClock(clock)) thread.put(thread.argument(1), machine.readClock(clock));
    else {
      const process = processOf(thread, clock);
      if (process === undefined) return ERRNO.EINVAL;
      thread.put(thread.argument(1), timespecOf(process.processor.used));
    }
    return 0;
  },
  gettimeofday(thread) {
    const time = thread.process.machine.readClock(0);
    if (thread.argument(1) !== 0) thread.put(thread.argument(1), Buffer.alloc(8));
    if (thread.argument(0) !== 0)
      thread.put(
        thread.argument(0),
        timespec(Number(time.readBigInt64LE(0)), Math.floor(Number(time.readBigInt64LE(8)) / 1_000)),
      );
    return 0;
  },
  time(thread) {
    const time = thread.process.machine.readClock(0).subarray(0, 8);
    if (thread.argument(0) !== 0) thread.put(thread.argument(0), time);
    return Number(time.readBigInt64LE(0));
  },
  nanosleep: (thread) =>
    sleep(thread, { clock: null, time: thread.argument(0), remainingAddress: thread.argument(1) }),
  clock_nanosleep(thread) {
    const isAbsolute = (thread.int(1) & TIMER_ABSTIME) !== 0;
    checkClock(thread.int(0));
    const clock = isAbsolute ? thread.int(0) : null;
    return sleep(thread, {
      clock,
      time: thread.argument(2),
      remainingAddress: isAbsolute ? 0 : thread.argument(3),
    });
  },
  alarm(thread) {
    const alarm = thread.process.intervalTimers[ITIMER_REAL]!;
    const left = alarm.left === 0 ? 0 : Math.max(1, Math.round(alarm.left / SECOND));
    alarm.set(thread.argument(0) * SECOND, 0);
    return left;
  },
  setitimer(thread) {
    const [kind, address] = [thread.int(0), thread.argument(1)];
    if (kind < ITIMER_REAL || kind > ITIMER_PROF) return ERRNO.EINVAL;
    const itimerval = address === 0 ? Buffer.alloc(32) : thread.copy(address, 32);
    const [interval, initial] = [decodeTimeval(itimerval), decodeTimeval(itimerval.subarray(16))];
    if (interval === null || initial === null) return ERRNO.EINVAL;
    const timer = thread.process.intervalTimers[kind]!;
    if (thread.argument(2) !== 0) writeTimer(thread, thread.argument(2), timer, 1_000);
    timer.set(initial, interval);
    return 0;
  },
  getitimer(thread) {
    const kind = thread.int(0);
    if (kind < ITIMER_REAL || kind > ITIMER_PROF) return ERRNO.EINVAL;
    return writeTimer(thread, thread.argument(1), thread.process.intervalTimers[kind]!, 1_000);
  },
  clock_settime: forbidden,
};

/** Fails the call if the clock does not exist or does not support sleeping. */
export function checkClock(clock: number): void {
  if (clock > CLOCK_TAI || clock === CLOCK_SGI_CYCLE) throw new CallError(ERRNO.EINVAL);
  if (!SLEEPING_CLOCKS.has(clock)) throw new CallError(ERRNO.EOPNOTSUPP);
}

/** The process whose CPU time a clock measures. A negative clock ID encodes a PID or thread ID (clock_getcpuclockid(3)). */
function processOf(thread: Thread, clock: number): Process | undefined {
  const id = clock < 0 ? ~(clock >> 3) : 0;
  return id === 0 ? thread.process : liveProcessById(thread, id);
}

interface Sleep {
  /** The clock of an absolute sleep, or null for a relative sleep. */
  readonly clock: number | null;
  readonly time: number;
  /** The address for the remaining time if a signal interrupts the sleep, or 0. */
  readonly remainingAddress: number;
}

function sleep(thread: Thread, { clock, time, remainingAddress }: Sleep): Outcome {
  if (thread.hasTimedOut) return 0;
  const duration = thread.readDuration(time);
  const deadline = thread.within(() =>
    clock === null
      ? sleepDeadline(thread, duration)
      : thread.process.machine.when(clock, thread.copy(time, 16)),
  );
  thread.remainingAddress = remainingAddress;
  return thread.waitFor([], deadline);
}

/** Decodes a `struct timeval` to ns. Returns null if it is invalid. */
function decodeTimeval(time: Buffer): Nanos | null {
  return isTime(time, 1e6) ? durationOf(time, 1_000) : null;
}
