import { CRASH_SIGNALS } from '../../../../histories/excuses.ts';
import { outside } from '../../../core/determinism/thread-state.ts';
import { invariant } from '../../../core/faults/invariant.ts';
import { type Nanos, SECOND } from '../../../core/world/nanos.ts';
import type { Alarm } from '../../sim/event-queue.ts';
import { MAX_FREE_CALLS } from '../../sim/free-calls.ts';
import { Breakpoints } from '../coverage/breakpoints.ts';
import { CrashSite, framesAt, type SignalOrigin } from '../debug/crash-site.ts';
import { Output } from '../descriptors/small.ts';
import { StreamDescription } from '../descriptors/stream.ts';
import { Registers } from '../processors/registers.ts';
import { describePlace, isInLoader } from '../sites/call-stack.ts';
import { answerInstruction, skipPause } from '../trace/answer-instruction.ts';
import { CALL, CALL_NAMES, numbersOf } from '../trace/calls.ts';
import { setUpProgram } from '../trace/launch.ts';
import { signalThread } from '../trace/libc.ts';
import { blockedBy, changeMask } from '../trace/signal-mask.ts';
import {
  followLoop,
  QUICK_STEP_LIMIT,
  ROUNDS,
  stepLimitAfter,
  stepLimitAfterSeconds,
  stepLimitInLoop,
} from '../trace/spin-loop.ts';
import { endStepping, step } from '../trace/stepping.ts';
import { SIGXCPU, type Stop } from '../trace/tracee.ts';
import { CrashHandlerWatch, type Failure } from './crash-handler-watch.ts';
import { ERRNO } from './errno.ts';
import { HANDLED, type Outcome, type Thread, WAITS } from './kernel.ts';
import { bitOf, FAULTS, type Signal, senderOf } from './signals.ts';
import { BusyLoop } from './time/busy-loop.ts';
import { BusyTime } from './time/busy-time.ts';
import { endlessLoop, MAX_SPINS, SPINS_AFTER } from './time/endless-loop.ts';
import { extendedDeadline } from './time/short-sleeps.ts';
import type { Credentials } from './users/credentials.ts';
import { MASK_BYTES, WaitingThread } from './waiting-thread.ts';

const WRITE_CALLS = numbersOf('write', 'writev', 'sendto', 'sendmsg');

/**
 * A thread that computes without system calls is preempted for `SPIN_PAUSE` ns, so that other threads can run. Each further pause is
 * `SPIN_GROWTH` times longer, up to 1 s.
 */
const SPIN_PAUSE = 1_000_000;
const SPIN_GROWTH = 32;

/** The pause of a thread in a spin loop doubles each time, up to this many times. */
const MAX_DOUBLINGS = 10;

/** The first pause in a spin loop with a pause instruction (ns). It is short because such a loop is cheap to detect. */
const LOOP_PAUSE = 5_000;

/** A traced thread. It runs only within `go`, from one system call to the next, and is stopped at all other times. */
export class LinuxThread extends WaitingThread implements Thread {
  clearChildTid = 0;
  /** The signal that the real kernel is about to deliver, and the signal mask before delivery. */
  private delivery: { readonly signal: Signal; readonly blocked: bigint } | null = null;
  /** The number of signal handlers that have not returned. */
  private activeHandlers = 0;
  /** The number of preemptions for using CPU time since the last system call. */
  private cpuPreemptions = 0;
  /** Seconds of CPU time since the last system call, apart from free calls and the yields of a clock loop. */
  private cpuSeconds = 0;
  /** Consecutive preemptions in a detected spin loop. */
  private loopPreemptions = 0;
  /** The registers at the last trapped pause instruction. */
  private registersAtPause: Registers | null = null;
  /** Whether the thread was preempted in a spin loop that has no pause instruction. */
  private isInLoop = false;
  /** Whether the thread was in a spin loop before its signal handlers ran, and may return to that loop. */
  private wasInLoop = false;
  /** The number of instructions in the thread's latest spin loop. */
  private loopLength = 0;
  /** The alarm that resumes the thread after a preemption. */
  private pause: Alarm | null = null;
  /** The start and the maximum length of the current preemption. */
  private preemption: { readonly since: Nanos; readonly maxLength: Nanos } = { since: 0, maxLength: 0 };
  private readonly busy = new BusyTime();
  private readonly busyLoop = new BusyLoop(this, () => this.shortenPause());
  /** Consecutive free calls, such as logging (see `MAX_FREE_CALLS`). */
  private freeCalls = 0;
  /** The number of clock reads in the latest time slice. */
  private clockReads = 0;
  private readonly crashSite = new CrashSite();
  private readonly handlerWatch: CrashHandlerWatch = new CrashHandlerWatch(this, {
    later: (delay, action) =>
      this.process.machine.at(this.process.machine.now + delay, this.stepOf(action).run),
    crash: (failure) => outside(() => this.crash(failure)),
  });
  private readonly place = (): string => describePlace(this);

  /** Schedules the start of a new thread. */
  begin(): void {
    this.after(this.wakeTime(), this.goStep);
  }

  /** Runs the handler of the current system call, or runs it again for a blocked call. */
  perform(): void {
    const { process } = this;
    // A wake-up that was deferred by a pause can arrive after the call has completed.
    if (!this.isInCall) return;
    this.isInCall = false;
    this.isWaiting = false;
    this.stopWaking();
    this.call = this.callInRegisters;
    const outcome = process.machine.answer(this);
    this.busy.count(this.call, outcome);
    this.noteOutput(outcome);
    if (typeof outcome === 'number' && outcome > 0 && this.isSendingOverTcp)
      process.machine.runState.countWrite(process, outcome, this.clockReads);
    const pause = this.busyLoop.afterCall(outcome);
    if (outcome === HANDLED) return;
    if (outcome === WAITS) {
      this.isInCall = true;
      this.isWaiting = true;
      const signal = process.signals.next(this);
      if (signal !== null) this.attend(signal.number);
      return;
    }
    this.answer(outcome);
    this.temporaryMask = null;
    if (pause > 0) this.pauseAfterCall(pause);
    else if (typeof outcome === 'number') this.resumeInTurn();
    else this.go();
  }

  protected onDeadline(): void {
    const extended = extendedDeadline(this);
    if (extended === null) {
      this.hasTimedOut = true;
      this.perform();
    } else {
      this.deadline = extended;
      this.retime();
    }
  }

  go(): void {
    const { process, tracee } = this;
    const { machine } = process;
    this.pause = null;
    // A pending stop signal takes effect before any handler.
    process.signals.next(this);
    if (process.signals.stoppedBy !== 0) {
      process.timeSlice.forget();
      this.after(0, this.goStep);
      return;
    }
    const isSignalled = this.raise();
    // Another thread has taken the signal that interrupted the wait.
    if (this.temporaryMask !== null && !isSignalled) this.result(ERRNO.EINTR);
    this.settle();
    const began = machine.showClock();
    process.begin(this);
    if (this.isInLoop && !isSignalled) {
      this.recheckLoop(began);
      return;
    }
    this.isInLoop = false;
    const instructions = isSignalled ? 0 : machine.scheduler.switchAfter();
    // The number of instructions in the loader depends on which libraries are installed.
    const isPreempted = instructions > 0 && !outside(() => isInLoader(this));
    const stop = isPreempted ? step(tracee, instructions) : tracee.run();
    if (stop !== null) this.follow(stop, began);
    else this.sleep(this.ranFor(began) + this.wakeTime() + machine.scheduler.awayFor(), this.goStep);
  }

  native(changed: Readonly<Record<number, number>> = {}, call = this.call): number {
    this.process.machine.showClock();
    return this.runNatively(changed, call);
  }

  execute(changed: Readonly<Record<number, number>>, credentials: Credentials): Outcome {
    const { process } = this;
    const { machine } = process;
    const before = new Registers().copy(this.tracee.registers);
    this.prepare(changed, this.call);
    this.tracee.resumeWithoutWaiting('syscall');
    const { thread, stop: first } = process.awaitExecution(this);
    const { tracee } = thread;
    let didExec = false;
    let stop = first;
    for (; stop !== 'syscall' && stop !== 'ended'; stop = tracee.resume('syscall'))
      didExec ||= stop === 'exec';
    if (stop === 'ended') {
      process.end(tracee.exitCode);
      return HANDLED;
    }
    if (!didExec) return process.onFailedExec(this.endCall(before));
    const patches = outside(() => {
      const root = () => (machine.files.hasRoot ? machine.files.real('/') : undefined);
      const breakpoints = process.job.isTool ? null : Breakpoints.afterExec(tracee.tid, root);
      return setUpProgram(tracee, machine.provision(credentials), breakpoints);
    });
    process.onExec(patches);
    thread.credentials = credentials;
    thread.go();
    return HANDLED;
  }

  get isInterrupted(): boolean {
    return this.process.signals.next(this) !== null;
  }

  attend(signal: number): void {
    this.shortenPause();
    if (!this.isWaiting || this.isSyncing) return;
    if ((this.wanted & bitOf(signal)) !== 0n) this.wake();
    else this.interrupt(this.process.signals.actions.restarts(signal));
  }

  private get isSendingOverTcp(): boolean {
    return WRITE_CALLS.has(this.call) && this.description instanceof StreamDescription;
  }

  override toString(): string {
    return `${this.process.name} ${this.id} ${CALL_NAMES.get(this.call) ?? this.call}`;
  }

  /** Handles the current call if it is free (`Kernel.answerFreeCall`), so that the time slice continues. Returns whether it was free. */
  private handleFreeCall(): boolean {
    this.process.machine.runState.countCall(this.process, this.place);
    this.process.machine.runState.observer?.onCall(this);
    this.wasExecuted = false;
    this.call = this.callInRegisters;
    const outcome = this.freeCalls < MAX_FREE_CALLS ? this.process.machine.answerFreeCall(this) : null;
    this.freeCalls = outcome === null ? 0 : this.freeCalls + 1;
    if (outcome === null) return false;
    if (this.call === CALL.write || this.call === CALL.writev) this.process.page.forgetTimestamp();
    this.noteOutput(outcome);
    this.answer(outcome);
    this.done = 0;
    return true;
  }

  private noteOutput(outcome: Outcome): void {
    if (typeof outcome !== 'number' || outcome <= 0 || !WRITE_CALLS.has(this.call)) return;
    const { description } = this;
    if (description instanceof Output) this.handlerWatch.onOutput(description.latest);
  }

  /** Handles ptrace stops until the thread makes a system call, is preempted or exits. `began` is the monotonic time at which it resumed. */
  follow(stopped: Stop, began: Nanos): void {
    const { process, tracee } = this;
    /** The SIGXCPU signals that have found the thread computing. */
    let seconds = 0;
    /** Consecutive pause instructions with identical registers. */
    let rounds = 0;
    for (let stop = stopped; ;) {
      if (stop === 'call') this.handlerWatch.onCall();
      if (stop === 'call' && this.handleFreeCall()) {
        stop = tracee.run();
        continue;
      }
      // CPU-time interruptions come at real times, so they must not flush the writes of the fast path.
      const isCpuSecond = stop === 'signal' && tracee.signal === SIGXCPU;
      if (stop !== 'stop' && !isCpuSecond) process.timeSlice.end();
      if (stop === 'call') {
        if (this.activeHandlers > 0 && this.callInRegisters === CALL.rt_sigreturn) {
          this.activeHandlers--;
          this.crashSite.onHandlerReturn();
          stop = tracee.resume('syscall');
          if (stop !== 'syscall') continue;
          this.handlerWatch.onHandlerReturn(this.activeHandlers);
          this.loopPreemptions = 0;
          const mayLoop = this.wasInLoop && this.activeHandlers === 0 && !this.isInterrupted;
          const found = mayLoop ? this.parkIfSpinning(began) : 'computes';
          if (found === 'waits') return;
          stop = found === 'computes' ? this.resume() : found;
          continue;
        }
        invariant(!this.isWaiting, 'a blocked thread makes no new system call');
        this.cpuPreemptions = 0;
        this.loopPreemptions = 0;
        this.wasInLoop &&= this.activeHandlers > 0;
        this.isInCall = true;
        const { page } = process.machine;
        if (!page.isInClockLoop) this.cpuSeconds = 0;
        const busy = this.busy.atCall(page.isInClockLoop);
        this.after(this.ranFor(began, busy) + this.drawStall(), this.callStep);
        return;
      }
      if (stop === 'ended') {
        process.end(tracee.exitCode);
        return;
      }
      if (stop === 'signal' && skipPause(tracee, process)) {
        const isSame = this.registersAtPause?.bytes.equals(tracee.registers.bytes) ?? false;
        rounds = isSame ? rounds + 1 : 0;
        if (rounds === ROUNDS) {
          this.parkInLoop(began, LOOP_PAUSE);
          return;
        }
        if (!isSame) {
          // The thread has made progress since it last waited.
          this.loopPreemptions = 0;
          this.registersAtPause = new Registers().copy(tracee.registers);
        }
        stop = tracee.run();
        continue;
      }
      rounds = 0;
      if (stop === 'signal' && tracee.signal === this.delivery?.signal.number) {
        if (!this.deliver(this.delivery)) return;
        stop = tracee.run(tracee.signal);
        continue;
      }
      if (stop === 'stop') {
        // A JVM often computes this long while it loads classes. Its spin loops are short once they are compiled.
        const found = this.parkIfSpinning(began, stepLimitAfter(process.isJvm ? 0 : tracee.ticks));
        if (found === 'waits') return;
        stop = found === 'computes' ? tracee.run() : found;
        continue;
      }
      if (isCpuSecond) {
        const { stall, computeLimit } = process.machine.runState;
        this.cpuSeconds++;
        stall.sample(process, this.place, this.cpuPreemptions > 0, computeLimit.adviceAfter(this.cpuSeconds));
        // SIGXCPU counts the whole process's CPU time, so the first signal may hit a thread that has only just resumed.
        const found = this.parkIfSpinning(
          began,
          seconds === 0 && this.cpuPreemptions === 0
            ? QUICK_STEP_LIMIT
            : stepLimitAfterSeconds(this.cpuSeconds),
        );
        if (found === 'waits') return;
        if (found !== 'computes') {
          stop = found;
          continue;
        }
        const spins = ++seconds >= SPINS_AFTER || this.cpuPreemptions > 0;
        if (spins && computeLimit.preempts(this.cpuSeconds)) {
          this.preempt(began);
          return;
        }
        stop = tracee.run();
        continue;
      }
      if (stop === 'signal' && changeMask(tracee)) {
        stop = this.resume();
        continue;
      }
      const isEmulated = stop === 'signal' && answerInstruction(tracee, process);
      if (isEmulated && this.yieldsAtTrap(began)) return;
      const isOurs = stop !== 'signal' || isEmulated || endStepping(tracee);
      // Only synchronous faults come from the real kernel. The virtual kernel sends all other signals.
      const signal = isOurs || (bitOf(tracee.signal) & FAULTS) === 0n ? 0 : tracee.signal;
      // A blocked fault signal kills the process.
      const isCatchable = (bitOf(signal || 1) & blockedBy(tracee)) === 0n;
      if (signal !== 0 && !this.survives(signal, 'fault', isCatchable)) return;
      stop = tracee.run(signal);
    }
  }

  /** Resumes the thread, first delivering its next unblocked signal. */
  private resume(): Stop {
    this.raise();
    return this.tracee.run();
  }

  /** Makes the real kernel deliver the next signal when the thread resumes. Returns false if none is pending. */
  private raise(blocked?: bigint): boolean {
    const { process, tracee, temporaryMask } = this;
    const signal = process.signals.take(this, blocked);
    if (signal === null) return false;
    this.delivery = { signal, blocked: blocked ?? this.blocked };
    // rt_sigsuspend admits the signal under the temporary mask, and then restores the original mask.
    if (temporaryMask !== null) this.prepare({ 0: temporaryMask.at, 1: MASK_BYTES }, CALL.rt_sigsuspend);
    signalThread(process.realId, tracee.tid, signal.number);
    return true;
  }

  /** Prepares a signal-delivery stop to inject the signal. Returns false if the signal kills the process. */
  private deliver({ signal, blocked }: { readonly signal: Signal; readonly blocked: bigint }): boolean {
    const { actions } = this.process.signals;
    this.delivery = null;
    this.tracee.describeSignal(signal.info);
    const handlerMask = blocked | actions.blockedBy(signal.number);
    if (!this.survives(signal.number, senderOf(signal) === this.process.id ? 'self' : 'other')) return false;
    // Linux sets up the frames of all pending handlers before the first handler runs.
    this.raise(handlerMask);
    return true;
  }

  /** Returns true if a handler catches the signal. Otherwise terminates the process. */
  private survives(signal: number, origin: SignalOrigin, isCatchable = true): boolean {
    const { process, tracee } = this;
    if (isCatchable && process.signals.actions.effectOf(signal) === 'handler') {
      if (!this.handlerWatch.onHandler(signal, origin, this.activeHandlers)) return false;
      process.signals.actions.handled(signal);
      this.activeHandlers++;
      this.crashSite.onHandler(this, signal, origin);
      return true;
    }
    if (CRASH_SIGNALS.has(signal))
      process.job.lastCrash = { signal, frames: this.crashSite.framesAtDeath(this, signal, origin) };
    process.machine.runState.beforeDeath?.(this, { signal });
    // The real kernel kills all threads, and reports this thread's exit only after the others have been reaped.
    process.releaseLocks();
    tracee.resumeWithoutWaiting('call', signal);
    process.end(128 + signal);
    return false;
  }

  /** Ends the process with the failure that its crash handler has not finished with. */
  private crash({ signal, origin, at }: Failure): void {
    const { process } = this;
    process.job.lastCrash = { signal, frames: at === undefined ? [] : framesAt(this, { origin, at }) };
    process.machine.runState.noteHungHandler(process);
    process.machine.runState.beforeDeath?.(this, { signal });
    process.dieOf(signal);
  }

  /** Preempts a thread that makes no system calls, since it may be waiting for another thread. The preemption point is not reproducible. */
  private preempt(began: Nanos): void {
    const { process } = this;
    const { machine } = process;
    if (this.cpuPreemptions === 0) machine.onSpin(process.name);
    if (this.cpuPreemptions === MAX_SPINS) throw endlessLoop(process);
    this.pauseFor(began, Math.min(SECOND, SPIN_PAUSE * SPIN_GROWTH ** this.cpuPreemptions++));
  }

  /** Preempts a thread that loops over `rdtsc`, so that time passes and other threads run. Returns whether it did. */
  private yieldsAtTrap(began: Nanos): boolean {
    const pause = this.busy.atTrap();
    if (pause > 0) this.pauseFor(began, pause);
    return pause > 0;
  }

  /** Parks a thread at a reproducible point of a spin loop, with exponential backoff. */
  private parkInLoop(began: Nanos, first: Nanos): void {
    if (this.isInLoop && this.loopPreemptions === MAX_SPINS) throw endlessLoop(this.process);
    this.pauseFor(began, first * 2 ** Math.min(this.loopPreemptions++, MAX_DOUBLINGS));
  }

  /** Checks whether the thread is still in its spin loop, which is cheaper than waiting for a second of CPU time. */
  private recheckLoop(began: Nanos): void {
    const found = this.parkIfSpinning(began);
    if (found !== 'waits') this.follow(found === 'computes' ? this.tracee.run() : found, began);
  }

  /** Parks the thread if it is in a spin loop. Returns a `Stop` if something else stopped it during the check. */
  private parkIfSpinning(
    began: Nanos,
    maxSteps = stepLimitInLoop(this.loopLength),
  ): Stop | 'waits' | 'computes' {
    const found = followLoop(this.tracee, maxSteps);
    this.isInLoop = found !== null && typeof found !== 'string' && found.pause === null;
    if (found === null) return 'computes';
    if (typeof found === 'string') return found;
    this.wasInLoop = true;
    this.loopLength = found.length;
    if (found.pause !== null) this.process.trapPauseAt(found.pause);
    this.parkInLoop(began, this.isInLoop ? SPIN_PAUSE : LOOP_PAUSE);
    return 'waits';
  }

  /** Ends the time slice, and resumes the thread after a pause. */
  private pauseFor(began: Nanos, pause: Nanos): void {
    this.process.timeSlice.end();
    const ran = this.ranFor(began);
    this.preemption = { since: this.process.machine.now + ran, maxLength: pause };
    this.endPauseAfter(ran + pause, true);
  }

  /** Pauses a busy-waiting thread after a call. The pause replaces the delays that `BusyTime` and `Repetition` add to each call. */
  private pauseAfterCall(pause: Nanos): void {
    const { machine, timeSlice } = this.process;
    this.settle();
    timeSlice.forget();
    this.busy.reset();
    machine.endStreak();
    this.preemption = { since: machine.now, maxLength: pause };
    this.endPauseAfter(this.isInterrupted ? 0 : pause + this.takeStall(), true);
  }

  /** Resumes the thread at once if it is paused. */
  private shortenPause(): void {
    if (this.pause === null) return;
    this.pause.wake = null;
    this.endPauseAfter(this.wakeTime(), false);
  }

  private endPauseAfter(delay: Nanos, sleeps: boolean): void {
    const end = this.stepOf(() => this.pause === pause && this.endPause());
    const pause: Alarm = this.after(delay, end, sleeps);
    this.pause = pause;
  }

  /** Resumes the thread and charges the pause as CPU time. Charging afterwards keeps CPU timers from cutting every pause short. */
  private endPause(): void {
    const { processor, machine } = this.process;
    const { since, maxLength } = this.preemption;
    this.pause = null;
    processor.spend(Math.min(maxLength, Math.max(0, machine.now - since)));
    if (!this.hasEnded) this.go();
  }

  /** Charges and returns the duration of the time slice that started at `began`, plus `extra`. */
  private ranFor(began: Nanos, extra: Nanos = 0): Nanos {
    this.clockReads = this.process.machine.clockReadsSince(began);
    const time = this.process.machine.ranFor(began) + extra;
    this.process.processor.spend(time);
    return time;
  }
}
