import { invariant } from '../../../core/faults/invariant.ts';
import type { Nanos } from '../../../core/world/nanos.ts';
import type { Alarm } from '../../sim/event-queue.ts';
import type { Description } from '../descriptors/description.ts';
import { pauseInShutdown } from '../schedule/shutdown.ts';
import { numbersOf } from '../trace/calls.ts';
import { blockedBy } from '../trace/signal-mask.ts';
import type { Tracee } from '../trace/tracee.ts';
import { ERRNO } from './errno.ts';
import { DONE_PARTLY, interruptionOf, TIMED_FROM_RESTART } from './interruptions.ts';
import { type Outcome, type Process, TAKEN, WAITS } from './kernel.ts';
import { PendingSignals } from './signals.ts';
import { type Deadline, timespecOf } from './time/clock.ts';
import { endOversleeping } from './time/short-sleeps.ts';
import { TracedThread } from './traced-thread.ts';
import { ONLY_USER } from './users/credentials.ts';

/** From the cause until a thread that waits runs again (ns): at least, and at most so much more. */
const WAKE = 2_000;
const WAKE_JITTER = 6_000;

/** Timers expire so much later (ns), since the kernel deals with several at once (PR_SET_TIMERSLACK in prctl(2)). */
const TIMER_SLACK = 50_000;

/** These calls stop only for the sake of stalls. The real kernel completes them without another stop, so they always stall first. */
const PASSING = numbersOf('lseek', 'munmap');

/** Bytes of a mask of signals. */
export const MASK_BYTES = 8;

/** An action of a thread that is postponed while the thread may not run. `stepOf` makes one. */
export interface Step {
  readonly run: () => void;
}

const NO_DESCRIPTIONS: readonly Description[] = [];

/** A thread that may wait in its call: for what, until when, and which signals may end that. */
export abstract class WaitingThread extends TracedThread {
  readonly process: Process;
  readonly id: number;
  readonly pending = new PendingSignals();
  credentials = ONLY_USER;
  hasEnded = false;
  done = 0;
  mark = 0;
  restAt = 0;
  restUnit: 1 | 1_000 = 1;
  isSyncing = false;
  onInterrupt: (() => number | null) | null = null;
  wanted = 0n;
  isLate = false;
  isWaiting = false;
  requested: Deadline | null = null;
  /** It is stopped at a system call that has no result yet. */
  protected isInCall = true;
  protected deadline: Deadline | null = null;
  /** Signals that it blocks while it waits, and where the program has that mask. */
  protected meanwhile: { readonly mask: bigint; readonly at: number } | null = null;
  private alarm: Alarm | null = null;
  private waking: Alarm | null = null;
  private watched: readonly Description[] = [];
  /** Descriptions for which its call waits. They stay open meanwhile, and one of them is that of its first argument. */
  private kept: readonly Description[] = [];
  private target: Description | undefined;
  /** How long it will stall when its call is over. */
  private stall: Nanos = 0;
  protected readonly goStep = this.stepOf(() => this.go());
  protected readonly performStep = this.stepOf(() => this.perform());

  constructor(process: Process, id: number, tracee: Tracee) {
    super(tracee);
    this.process = process;
    this.id = id;
  }

  /** Makes the call at which it stands, or goes on with one that waited. */
  protected abstract perform(): void;

  abstract native(): number;

  /** Lets it go on until its next call, and makes that once its time has come. */
  abstract go(): void;

  /** Lets it go on behind a call that is over, unless a thread of a higher priority comes first, such as one that the call has woken. */
  protected goOnInTurn(): void {
    const { machine, stretch } = this.process;
    if (this.stall > 0 || machine.scheduler.priorities?.isOutranked(this)) {
      this.settle();
      stretch.forget();
      this.after(this.takeStall(), this.goStep);
    } else this.go();
  }

  /** Draws whether it stalls at the call where it has stopped. Returns the delay before the call. */
  protected drawStall(): Nanos {
    const { scheduler, runState } = this.process.machine;
    if (scheduler.stalls === null || runState.isBooting) return 0;
    const stall = scheduler.stalls.at(this.askedCall);
    this.stall = stall;
    return (
      scheduler.stalls.perCall + (stall < 0 || PASSING.has(this.askedCall) ? Math.abs(this.takeStall()) : 0)
    );
  }

  private takeStall(): Nanos {
    const { stall } = this;
    this.stall = 0;
    if (stall !== 0) endOversleeping(this.process);
    return stall;
  }

  /** Sets the answer of its call, for when it goes on. */
  protected answer(outcome: Outcome): void {
    if (this.process.job.isStopping) this.stall = Math.max(this.stall, pauseInShutdown(this.call, outcome));
    if (typeof outcome === 'number') this.result(outcome);
    else if (this.isMade) this.result(this.native());
  }

  finish(result: number): void {
    this.settle();
    this.result(result);
    this.after(this.wakeTime() + this.takeStall(), this.goStep);
  }

  again(delay: Nanos): typeof TAKEN {
    this.tracee.rewind(this.call);
    this.sleep(delay, this.goStep);
    return TAKEN;
  }

  halt(): void {
    if (!this.isWaiting || this.isSyncing) return;
    const isPartial = this.done > 0 && DONE_PARTLY.has(this.call);
    if (isPartial || interruptionOf(this, this.deadline !== null) === 'fails') this.interrupt(false);
    else {
      // The call starts over after SIGCONT. Until then it is in no wait queue.
      this.process.machine.futexes.remove(this);
      this.writeRest();
      this.restAt = 0;
      if (TIMED_FROM_RESTART.has(this.call)) {
        this.deadline = null;
        this.until(null);
      }
      this.wake();
    }
  }

  /** A signal interrupts the call in which it waits. `restarts`: the handler has SA_RESTART. */
  protected interrupt(restarts: boolean): void {
    const { call, deadline, done, meanwhile } = this;
    this.process.machine.futexes.remove(this);
    const kind = interruptionOf(this, deadline !== null);
    const hasRoom = this.writeRest();
    const partial = this.onInterrupt?.() ?? (DONE_PARTLY.has(call) && done > 0 ? done : null);
    this.settle();
    if (meanwhile !== null) {
      this.meanwhile = meanwhile;
      this.after(this.wakeTime(), this.goStep);
    } else if (partial !== null) this.finish(partial);
    else if (kind === 'restarts' || (restarts && kind === 'restartable')) this.again(WAKE);
    else this.finish(hasRoom ? ERRNO.EINTR : ERRNO.EFAULT);
  }

  /** Writes the remaining timeout where the call wants it. False: the address is invalid. */
  private writeRest(): boolean {
    const { deadline, restAt, restUnit } = this;
    if (restAt === 0 || deadline === null) return true;
    return this.write(restAt, timespecOf(this.process.machine.trueTimeUntil(deadline), restUnit));
  }

  waitFor(descriptions: readonly Description[], deadline: Deadline | null = null): typeof WAITS {
    this.unwatch();
    const description = descriptions.length === 0 ? undefined : this.description;
    if (description !== undefined && descriptions.includes(description)) this.target = description;
    this.keep(descriptions);
    this.watched = descriptions;
    for (const description of descriptions) description.watch(this.wake);
    this.until(deadline);
    return WAITS;
  }

  get description(): Description | undefined {
    return this.target ?? this.process.table.get(this.int(0));
  }

  within(deadline: () => Deadline | null): Deadline | null {
    this.deadline ??= deadline();
    return this.deadline;
  }

  /** The clocks of the machine have changed. */
  retime(): void {
    if (this.isWaiting && this.deadline !== null) this.until(this.deadline);
  }

  hasten(): void {
    if (this.requested === null) return;
    this.deadline = this.requested;
    this.requested = null;
    this.retime();
  }

  /** Something has changed that it may wait for. */
  readonly wake = (): void => {
    if (!this.isWaiting || this.waking !== null) return;
    invariant(this.isInCall, 'a blocked thread is stopped in a system call');
    // The next event is for another thread, where one is enough (EPOLLEXCLUSIVE).
    this.unwatch();
    this.waking = this.after(this.wakeTime(), this.performStep);
  };

  blockMeanwhile(mask: number): void {
    if (mask !== 0) this.meanwhile ??= { mask: this.copy(mask, MASK_BYTES).readBigUInt64LE(0), at: mask };
  }

  get blocked(): bigint {
    return (this.meanwhile?.mask ?? blockedBy(this.tracee)) & ~this.wanted;
  }

  get awaited(): bigint {
    return this.wanted === 0n ? 0n : this.wanted & blockedBy(this.tracee);
  }

  /** Ends its waiting, with all that belongs to the call in which it waited. */
  settle(): void {
    this.unwatch();
    if (this.alarm !== null) this.alarm.wake = null;
    this.alarm = null;
    this.stopWaking();
    this.deadline = null;
    this.requested = null;
    this.meanwhile = null;
    this.isLate = false;
    this.isWaiting = false;
    this.done = 0;
    this.restAt = 0;
    this.restUnit = 1;
    this.isInCall = false;
    this.isSyncing = false;
    this.onInterrupt = null;
    this.wanted = 0n;
    this.target = undefined;
    if (this.kept.length > 0) this.keep(NO_DESCRIPTIONS);
  }

  /** Takes a step after a `delay` in which it leaves the CPU to others. */
  protected sleep(delay: Nanos, step: Step): Alarm {
    return this.after(delay, step, true);
  }

  /** Takes a step after `delay`, when it is its turn. */
  protected after(delay: Nanos, { run }: Step, sleeps = false): Alarm {
    return this.process.machine.scheduler.after(this, delay, sleeps, run);
  }

  /** The step that calls `act` once its machine is resumed and its process continued. */
  protected stepOf(act: () => void): Step {
    const run = (): void => {
      if (this.hasEnded) return;
      const { machine, signals } = this.process;
      if (machine.paused) machine.postponed.push(run);
      else if (signals.stoppedBy !== 0) signals.postponed.push(run);
      else act();
    };
    return { run };
  }

  protected wakeTime(): Nanos {
    return WAKE + this.process.machine.schedule.int(WAKE_JITTER);
  }

  private until(deadline: Deadline | null): void {
    if (this.alarm !== null) this.alarm.wake = null;
    this.alarm = null;
    if (deadline === null) return;
    const { machine } = this.process;
    const alarm = this.sleep(
      machine.trueTimeUntil(deadline) + TIMER_SLACK,
      this.stepOf(() => {
        if (this.alarm !== alarm) return;
        this.alarm = null;
        this.isLate = true;
        this.perform();
      }),
    );
    this.alarm = alarm;
  }

  protected stopWaking(): void {
    if (this.waking !== null) this.waking.wake = null;
    this.waking = null;
  }

  private keep(descriptions: readonly Description[]): void {
    const { kept } = this;
    for (const description of descriptions) description.hold();
    this.kept = descriptions;
    for (const description of kept) description.release();
  }

  private unwatch(): void {
    if (this.watched.length === 0) return;
    for (const description of this.watched) description.unwatch(this.wake);
    this.watched = NO_DESCRIPTIONS;
  }
}
