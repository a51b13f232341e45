import { outside } from '../../../core/determinism/thread-state.ts';
import { invariant } from '../../../core/faults/invariant.ts';
import { type Nanos, SECOND } from '../../../core/world/nanos.ts';
import type { Alarm } from '../../sim/event-queue.ts';
import { FREE_LOOKS } from '../../sim/free-looks.ts';
import { Registers } from '../processors/registers.ts';
import { answerInstruction, skipPause } from '../trace/answer-instruction.ts';
import { CALL, CALL_NAMES } from '../trace/calls.ts';
import { equip } from '../trace/launch.ts';
import { signalThread } from '../trace/libc.ts';
import { blockedBy, changeMask } from '../trace/signal-mask.ts';
import { FEW_STEPS, followLoop, ROUNDS, stepsAfter } from '../trace/spin-loop.ts';
import { endStepping, step } from '../trace/stepping.ts';
import { SIGXCPU, type Stop } from '../trace/tracee.ts';
import { ERRNO } from './errno.ts';
import { type Outcome, TAKEN, type Thread, WAITS } from './kernel.ts';
import { bitOf, FAULTS, type Signal } from './signals.ts';
import { BusyTime } from './time/busy-time.ts';
import { endlessLoop, MAX_SPINS, SpinWatch } from './time/spin-watch.ts';
import type { Credentials } from './users/credentials.ts';
import { MASK_BYTES, WaitingThread } from './waiting-thread.ts';

/** A thread that computes without system calls is preempted for this long (ns), so that others can run. Each further pause is `SPIN_GROWTH` times longer, up to 1 s. */
const SPIN_PAUSE = 1_000_000;
const SPIN_GROWTH = 32;

/** The pause of a thread in a spin loop doubles each time, at most this often. */
const MAX_DOUBLINGS = 10;

/** The first pause in a spin loop with a pause instruction (ns). It is short because such a loop is cheap to detect. */
const LOOP_PAUSE = 5_000;

/** A traced thread. It runs only within `go`, from one system call to the next, and is stopped at all other times. */
export class LinuxThread extends WaitingThread implements Thread {
  clearAddress = 0;
  /** The signal that the real kernel is about to deliver, and the signal mask before delivery. */
  private delivery: { readonly signal: Signal; readonly blocked: bigint } | null = null;
  /** The number of signal handlers that have not returned. */
  private handlers = 0;
  /** Preemptions for using CPU time, since the last system call. */
  private spins = 0;
  /** Consecutive preemptions in a detected spin loop. */
  private waits = 0;
  /** The registers at the last trapped pause instruction. */
  private paused: Registers | null = null;
  /** Whether the thread was preempted in a spin loop that has no pause instruction. */
  private isInLoop = false;
  /** Whether the thread was in a spin loop before its signal handlers ran, and may return to that loop. */
  private looped = false;
  /** The alarm that resumes the thread after a preemption. */
  private pause: Alarm | null = null;
  /** The start and the maximum length of the current preemption. */
  private computing: { readonly since: Nanos; readonly most: Nanos } = { since: 0, most: 0 };
  private readonly busy = new BusyTime();
  /** Consecutive free calls, such as logging (see `FREE_LOOKS`). */
  private looks = 0;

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
    this.call = this.askedCall;
    const outcome = process.machine.answer(this);
    this.busy.count(this.call, outcome);
    if (outcome === TAKEN) return;
    if (outcome === WAITS) {
      this.isInCall = true;
      this.isWaiting = true;
      const signal = process.signals.next(this);
      if (signal !== null) this.attend(signal.number);
      return;
    }
    this.answer(outcome);
    this.meanwhile = null;
    if (typeof outcome === 'number') this.goOnInTurn();
    else this.go();
  }

  go(): void {
    const { process, tracee } = this;
    const { machine } = process;
    this.pause = null;
    // A pending stop signal takes effect before any handler.
    process.signals.next(this);
    if (process.signals.stoppedBy !== 0) {
      process.stretch.forget();
      this.after(0, this.goStep);
      return;
    }
    const isSignalled = this.raise();
    // Another thread has taken the signal that interrupted the wait.
    if (this.meanwhile !== null && !isSignalled) this.result(ERRNO.EINTR);
    this.settle();
    const began = machine.showClock();
    process.begin(this);
    if (this.isInLoop && !isSignalled) {
      this.goRound(began);
      return;
    }
    this.isInLoop = false;
    const instructions = isSignalled ? 0 : machine.scheduler.switchAfter();
    const stop = instructions === 0 ? tracee.run() : step(tracee, instructions);
    if (stop !== null) this.follow(stop, began);
    else this.sleep(this.ranFor(began) + this.wakeTime() + machine.scheduler.awayFor(), this.goStep);
  }

  native(changed: Readonly<Record<number, number>> = {}, call = this.call): number {
    this.process.machine.showClock();
    return this.ask(changed, call);
  }

  execute(changed: Readonly<Record<number, number>>, credentials: Credentials): Outcome {
    const { process } = this;
    const { machine } = process;
    const before = new Registers().copy(this.tracee.registers);
    this.prepare(changed, this.call);
    this.tracee.letGo('syscall');
    const { thread, stop: first } = process.awaitExecution(this);
    const { tracee } = thread;
    let isNew = false;
    let stop = first;
    for (; stop !== 'syscall' && stop !== 'ended'; stop = tracee.resume('syscall')) isNew ||= stop === 'exec';
    if (stop === 'ended') {
      process.end(tracee.exitCode);
      return TAKEN;
    }
    if (!isNew) return process.onFailedExec(this.endCall(before));
    process.onExec(outside(() => equip(tracee, machine.provision(credentials))));
    thread.credentials = credentials;
    thread.go();
    return TAKEN;
  }

  get isInterrupted(): boolean {
    return this.process.signals.next(this) !== null;
  }

  attend(signal: number): void {
    if (this.pause !== null) {
      this.pause.wake = null;
      this.endPauseAfter(this.wakeTime(), false);
    }
    if (!this.isWaiting || this.isSyncing) return;
    if ((this.wanted & bitOf(signal)) !== 0n) this.wake();
    else this.interrupt(this.process.signals.actions.restarts(signal));
  }

  override toString(): string {
    return `${this.process.name} ${this.id} ${CALL_NAMES.get(this.call) ?? this.call}`;
  }

  /** Handles the current call if it is free (`Kernel.answerLook`), so that the time slice continues. Returns whether it was free. */
  private look(): boolean {
    this.process.machine.runState.countCall(this.process);
    this.isMade = false;
    this.call = this.askedCall;
    const outcome = this.looks < FREE_LOOKS ? this.process.machine.answerLook(this) : null;
    this.looks = outcome === null ? 0 : this.looks + 1;
    if (outcome === null) return false;
    this.answer(outcome);
    this.done = 0;
    return true;
  }

  /** Handles ptrace stops until the thread makes a system call, is preempted or exits. `began` is the monotonic time at which it resumed. */
  follow(stopped: Stop, began: Nanos): void {
    const { process, tracee } = this;
    let watch: SpinWatch | undefined;
    /** Consecutive pause instructions with identical registers. */
    let rounds = 0;
    for (let stop = stopped; ; ) {
      if (stop === 'call' && this.look()) {
        stop = tracee.run();
        continue;
      }
      // Interruptions come at real times, so they must not flush the writes of the fast path.
      const isCpuSecond = stop === 'signal' && tracee.signal === SIGXCPU;
      if (stop !== 'stop' && !isCpuSecond) process.stretch.end();
      if (stop === 'call') {
        if (this.handlers > 0 && this.askedCall === CALL.rt_sigreturn) {
          this.handlers--;
          stop = tracee.resume('syscall');
          if (stop !== 'syscall') continue;
          this.waits = 0;
          const mayLoop = this.looped && this.handlers === 0 && !this.isInterrupted;
          const found = mayLoop ? this.lookForLoop(began) : 'computes';
          if (found === 'waits') return;
          stop = found === 'computes' ? this.resume() : found;
          continue;
        }
        invariant(!this.isWaiting, 'a blocked thread makes no new system call');
        this.spins = 0;
        this.waits = 0;
        this.looped &&= this.handlers > 0;
        this.isInCall = true;
        const { page, semantics } = process.machine;
        const busy = this.busy.atCall(page.isInClockLoop && !semantics.unbrokenClockLoops);
        this.after(this.ranFor(began, busy) + this.drawStall(), this.callStep);
        return;
      }
      if (stop === 'ended') {
        process.end(tracee.exitCode);
        return;
      }
      if (stop === 'signal' && skipPause(tracee, process)) {
        const isSame = this.paused?.bytes.equals(tracee.registers.bytes) ?? false;
        rounds = isSame ? rounds + 1 : 0;
        if (rounds === ROUNDS) {
          this.waitInLoop(began, LOOP_PAUSE);
          return;
        }
        if (!isSame) {
          // The thread has made progress since it last waited.
          this.waits = 0;
          this.paused = new Registers().copy(tracee.registers);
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
        const found = this.lookForLoop(began, stepsAfter(tracee.ticks));
        if (found === 'waits') return;
        stop = found === 'computes' ? tracee.run() : found;
        continue;
      }
      if (isCpuSecond) {
        process.machine.runState.stall.sample(process, this.spins > 0);
        // The signal comes after each second of the whole process, so the first one may hit a thread that has only just resumed.
        const found = this.lookForLoop(
          began,
          watch === undefined && this.spins === 0 ? FEW_STEPS : undefined,
        );
        if (found === 'waits') return;
        if (found !== 'computes') {
          stop = found;
          continue;
        }
        watch ??= new SpinWatch();
        if (watch.onSecond(process.machine.clockReadsSince(began)) || this.spins > 0) {
          this.spin(began);
          return;
        }
        stop = tracee.run();
        continue;
      }
      if (stop === 'signal' && changeMask(tracee)) {
        stop = this.resume();
        continue;
      }
      const isAnswered = stop === 'signal' && answerInstruction(tracee, process);
      if (isAnswered && this.yieldsAtTrap(began)) return;
      const isOurs = stop !== 'signal' || isAnswered || endStepping(tracee);
      // Only synchronous faults come from the real kernel. The virtual kernel sends all other signals.
      const signal = isOurs || (bitOf(tracee.signal) & FAULTS) === 0n ? 0 : tracee.signal;
      // A blocked fault signal kills the process.
      const handles = (bitOf(signal || 1) & blockedBy(tracee)) === 0n;
      if (signal !== 0 && !this.survives(signal, handles)) return;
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
    const { process, tracee, meanwhile } = this;
    const signal = process.signals.take(this, blocked);
    if (signal === null) return false;
    this.delivery = { signal, blocked: blocked ?? this.blocked };
    // rt_sigsuspend admits the signal under the temporary mask, and then restores the original mask.
    if (meanwhile !== null) this.prepare({ 0: meanwhile.at, 1: MASK_BYTES }, CALL.rt_sigsuspend);
    signalThread(process.realId, tracee.tid, signal.number);
    return true;
  }

  /** Prepares a signal-delivery stop to inject the signal. Returns false if the signal kills the process. */
  private deliver({ signal, blocked }: { readonly signal: Signal; readonly blocked: bigint }): boolean {
    const { actions } = this.process.signals;
    this.delivery = null;
    this.tracee.describeSignal(signal.info);
    const handlerMask = blocked | actions.blockedBy(signal.number);
    if (!this.survives(signal.number)) return false;
    // Linux sets up the frames of all pending handlers before the first handler runs.
    this.raise(handlerMask);
    return true;
  }

  /** Returns true if a handler catches the signal. Otherwise terminates the process. */
  private survives(signal: number, handles = true): boolean {
    const { process, tracee } = this;
    if (handles && process.signals.actions.effectOf(signal) === 'handler') {
      process.signals.actions.handled(signal);
      this.handlers++;
      return true;
    }
    process.machine.runState.beforeDeath?.(this, { signal });
    // The real kernel kills all threads, and reports this thread's exit only after the others have been reaped.
    process.releaseLocks();
    tracee.letGo('call', signal);
    process.end(128 + signal);
    return false;
  }

  /** Preempts a thread that makes no system calls, since it may be waiting for another thread. The preemption point is not reproducible. */
  private spin(began: Nanos): void {
    const { process } = this;
    const { machine } = process;
    if (this.spins === 0) machine.onSpin(process.name);
    if (this.spins === MAX_SPINS) throw endlessLoop(process);
    this.pauseFor(began, Math.min(SECOND, SPIN_PAUSE * SPIN_GROWTH ** this.spins++));
  }

  /** Preempts a thread that loops over `rdtsc`, so that time passes and other threads run. Returns whether it did. */
  private yieldsAtTrap(began: Nanos): boolean {
    const pause = this.process.machine.semantics.incompleteTracing ? 0 : this.busy.atTrap();
    if (pause > 0) this.pauseFor(began, pause);
    return pause > 0;
  }

  /** Parks a thread at a reproducible point of a spin loop, with exponential backoff. */
  private waitInLoop(began: Nanos, first: Nanos): void {
    if (this.isInLoop && this.waits === MAX_SPINS) throw endlessLoop(this.process);
    this.pauseFor(began, first * 2 ** Math.min(this.waits++, MAX_DOUBLINGS));
  }

  /** Checks whether the thread is still in its spin loop, which is cheaper than waiting for a second of CPU time. */
  private goRound(began: Nanos): void {
    const found = this.lookForLoop(began);
    if (found !== 'waits') this.follow(found === 'computes' ? this.tracee.run() : found, began);
  }

  /** Parks the thread if it is in a spin loop. Returns a `Stop` if something else stopped it during the check. */
  private lookForLoop(began: Nanos, maxSteps?: number): Stop | 'waits' | 'computes' {
    const found = followLoop(this.tracee, maxSteps);
    this.isInLoop = found !== null && typeof found !== 'string' && found.pause === null;
    if (found === null) return 'computes';
    if (typeof found === 'string') return found;
    this.looped = true;
    if (found.pause !== null) this.process.stopAt(found.pause);
    this.waitInLoop(began, this.isInLoop ? SPIN_PAUSE : LOOP_PAUSE);
    return 'waits';
  }

  /** Ends the time slice, and resumes the thread after a pause. */
  private pauseFor(began: Nanos, pause: Nanos): void {
    this.process.stretch.end();
    const ran = this.ranFor(began);
    this.computing = { since: this.process.machine.now + ran, most: pause };
    this.endPauseAfter(ran + pause, true);
  }

  private endPauseAfter(delay: Nanos, sleeps: boolean): void {
    const end = this.stepOf(() => this.pause === pause && this.endPause());
    const pause: Alarm = this.after(delay, end, sleeps);
    this.pause = pause;
  }

  /** Resumes the thread and charges the pause as CPU time. Charging afterwards keeps CPU timers from cutting every pause short. */
  private endPause(): void {
    const { processor, machine } = this.process;
    const { since, most } = this.computing;
    this.pause = null;
    processor.spend(Math.min(most, Math.max(0, machine.now - since)));
    if (!this.hasEnded) this.go();
  }

  /** Charges and returns the duration of the time slice that started at `began`, plus `more`. */
  private ranFor(began: Nanos, more: Nanos = 0): Nanos {
    const time = this.process.machine.ranFor(began) + more;
    this.process.processor.spend(time);
    return time;
  }
}
