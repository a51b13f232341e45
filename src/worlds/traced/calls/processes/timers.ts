import type { Nanos } from '../../../../core/world/nanos.ts';
import { CallError } from '../../kernel/call-error.ts';
import { ERRNO } from '../../kernel/errno.ts';
import type { Kernel, ProcessTimer, Thread } from '../../kernel/kernel.ts';
import { SIGALRM } from '../../kernel/signals.ts';
import { durationOf, isTime } from '../../kernel/time/clock.ts';
import { isCpuClock, type Notice, SignalTimer } from '../../kernel/time/timers.ts';
import { writeTimer } from '../descriptors.ts';
import type { Handler, HandlerTable } from '../handler.ts';
import { checkClock } from './time.ts';

const TIMER_ABSTIME = 1;

/** Reads a `struct sigevent`. Returns null for SIGEV_NONE, and undefined if it is invalid. */
function readSigevent(thread: Thread, address: number, id: number): Notice | null | undefined {
  if (address === 0) {
    const value = Buffer.alloc(8);
    value.writeInt32LE(id);
    return { signal: SIGALRM, to: null, value };
  }
  const [SIGEV_SIGNAL, SIGEV_NONE, SIGEV_THREAD_ID] = [0, 1, 4];
  const event = thread.copy(address, 20);
  const [signal, kind] = [event.readInt32LE(8), event.readInt32LE(12)];
  if (kind === SIGEV_NONE) return null;
  const to = [...thread.process.threads].find(({ id: tid }) => tid === event.readInt32LE(16));
  if (signal < 1 || signal > 64 || (kind !== SIGEV_SIGNAL && (kind !== SIGEV_THREAD_ID || to === undefined)))
    return undefined;
  return { signal, to: kind === SIGEV_THREAD_ID ? to! : null, value: event.subarray(0, 8) };
}

/** Builds the handler of a call on an existing timer. */
const withTimer =
  (action: (thread: Thread, timer: ProcessTimer) => void): Handler =>
  (thread) => {
    const timer = thread.process.timers.get(thread.int(0));
    if (timer === undefined) return ERRNO.EINVAL;
    action(thread, timer);
    return 0;
  };

/** Returns the time until a clock reaches `time`. The result is negative if that time has passed. */
function timeUntil(machine: Kernel, clock: number, time: Buffer): Nanos {
  const deadline = machine.when(clock, time);
  const overdue = machine.when(clock, machine.readClock(clock)).at - deadline.at;
  return overdue > 0 ? -overdue : machine.trueTimeUntil(deadline);
}

export const TIMER_CALLS: HandlerTable = {
  timer_create(thread) {
    const { timers } = thread.process;
    const clock = thread.int(0);
    if (!isCpuClock(clock)) checkClock(clock);
    const id = Math.max(-1, ...timers.keys()) + 1;
    const notice = readSigevent(thread, thread.argument(1), id);
    if (notice === undefined) return ERRNO.EINVAL;
    thread.putInt(thread.argument(2), id);
    timers.set(id, new SignalTimer(thread.process, id, clock, notice));
    return 0;
  },
  timer_settime: withTimer((thread, timer) => {
    const { machine } = thread.process;
    const itimerspec = thread.copy(thread.argument(2), 32);
    if (!isTime(itimerspec) || !isTime(itimerspec.subarray(16))) throw new CallError(ERRNO.EINVAL);
    if (thread.argument(3) !== 0) writeTimer(thread, thread.argument(3), timer);
    timer.stop();
    const [interval, initial] = [durationOf(itimerspec), durationOf(itimerspec.subarray(16))];
    if (initial === 0) return;
    const isAbsolute = (thread.int(1) & TIMER_ABSTIME) !== 0;
    if (isCpuClock(timer.clock))
      timer.start(isAbsolute ? initial - thread.process.processor.used : initial, interval);
    else if (isAbsolute) timer.start(timeUntil(machine, timer.clock, itimerspec.subarray(16)), interval);
    else timer.start(machine.trueTimeUntil(machine.after(initial)), interval);
  }),
  timer_gettime: withTimer((thread, timer) => writeTimer(thread, thread.argument(1), timer)),
  timer_getoverrun: (thread) => thread.process.timers.get(thread.int(0))?.overruns ?? ERRNO.EINVAL,
  timer_delete: withTimer((thread, timer) => {
    timer.stop();
    thread.process.timers.delete(thread.int(0));
  }),
};
