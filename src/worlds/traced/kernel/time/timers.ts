import { MILLISECOND, type Nanos } from '../../../../core/world/nanos.ts';
import type { Alarm } from '../../../sim/event-queue.ts';
import type { Process, ProcessTimer, Thread } from '../kernel.ts';
import { CODE, type Signal, signalFrom, signalOfTimer } from '../signals.ts';

/** The signal that a timer sends when it expires. */
export interface Notice {
  readonly signal: number;
  /** The target thread, or null for the whole process. */
  readonly to: Thread | null;
  /** The 8-byte `sigval`. */
  readonly value: Uint8Array;
}

/** CLOCK_PROCESS_CPUTIME_ID and CLOCK_THREAD_CPUTIME_ID. Negative clock IDs also measure CPU time. */
const CPU_CLOCKS: readonly number[] = [2, 3];

const DELAYTIMER_MAX = 0x7fff_ffff;

/** A timer whose signal has no effect expires no more often than this, to save work. */
const MIN_IGNORED_INTERVAL = MILLISECOND;

export const isCpuClock = (clock: number): boolean => clock < 0 || CPU_CLOCKS.includes(clock);

/** A POSIX timer. It is rearmed only after its last signal is delivered, and counts the expirations missed meanwhile (timer_getoverrun(2)). */
export class SignalTimer implements ProcessTimer {
  interval: Nanos = 0;
  overruns = 0;
  readonly clock: number;
  protected readonly process: Process;
  private readonly id: number;
  /** Null if the timer sends no signal (SIGEV_NONE). */
  private readonly notice: Notice | null;
  private alarm: Alarm | null = null;
  private expires: Nanos = 0;
  /** Whether the timer's last signal is still pending. */
  private isSignalPending = false;

  constructor(process: Process, id: number, clock: number, notice: Notice | null) {
    this.process = process;
    this.id = id;
    this.clock = clock;
    this.notice = notice;
  }

  get left(): Nanos {
    if (this.alarm === null && !this.isSignalPending) return 0;
    const overdue = this.now - this.expires;
    return overdue < 0 ? -overdue : Math.max(1, this.interval - (overdue % (this.interval || 1)));
  }

  start(delay: Nanos, interval: Nanos): void {
    this.stop();
    this.interval = interval;
    this.expireAt(this.now + delay);
  }

  stop(): void {
    if (this.alarm !== null) this.alarm.wake = null;
    this.alarm = null;
    this.isSignalPending = false;
    this.interval = 0;
  }

  /** The signal to send at expiry, if any. */
  protected signal(): Signal | null {
    const { notice } = this;
    return notice === null ? null : signalOfTimer(this.id, notice.signal, notice.value);
  }

  private get now(): Nanos {
    const { processor, machine } = this.process;
    return isCpuClock(this.clock) ? processor.used : machine.now;
  }

  private expireAt(time: Nanos): void {
    const { processor, machine } = this.process;
    this.expires = time;
    const alarm = (isCpuClock(this.clock) ? processor : machine).at(Math.max(time, this.now), () => {
      if (this.alarm !== alarm) return;
      this.alarm = null;
      this.expire();
    });
    this.alarm = alarm;
  }

  private expire(): void {
    const { notice, process } = this;
    const signal = this.signal();
    if (signal !== null && !notice?.to?.hasEnded) {
      const taken = () => this.deliver(signal);
      this.isSignalPending = process.signals.receive({ ...signal, taken }, notice?.to);
    }
    if (!process.hasEnded && !this.isSignalPending && this.interval > 0) this.rearm(MIN_IGNORED_INTERVAL);
  }

  private deliver({ info }: Signal): void {
    if (!this.isSignalPending) return;
    const SI_OVERRUN_OFFSET = 20;
    this.isSignalPending = false;
    this.overruns = 0;
    if (this.interval > 0) this.rearm(0);
    if (this.notice !== null) info.writeInt32LE(this.overruns, SI_OVERRUN_OFFSET);
  }

  /** Rearms the timer for the next multiple of its interval that is more than `minDelay` away. */
  private rearm(minDelay: Nanos): void {
    const { expires, interval, now } = this;
    const missed = Math.max(0, Math.floor((now + minDelay - expires) / interval));
    this.overruns = Math.min(missed, DELAYTIMER_MAX);
    this.expireAt(expires + (missed + 1) * interval);
  }
}

/** One of the three built-in timers of a process, each with a fixed signal (setitimer(2)). */
export class IntervalTimer extends SignalTimer {
  private readonly number: number;

  constructor(process: Process, clock: number, number: number) {
    super(process, 0, clock, null);
    this.number = number;
  }

  set(delay: Nanos, interval: Nanos): void {
    this.stop();
    const { machine } = this.process;
    if (delay > 0)
      this.start(isCpuClock(this.clock) ? delay : machine.trueTimeUntil(machine.after(delay)), interval);
  }

  protected override signal(): Signal {
    return signalFrom(null, this.number, CODE.SI_KERNEL);
  }
}
