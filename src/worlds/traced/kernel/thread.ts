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

/** A thread that spins is switched away for so long (ns), in which others may do what it waits for. Each time that it spins on, this takes `SPIN_GROWTH` times as long, up to the second that it has computed. */
const SPIN_PAUSE = 1_000_000;
const SPIN_GROWTH = 32;

/** A thread that waits in a loop is switched away for twice as long each time, at most so often. */
const MAX_LONGER = 10;

/** The first pause of a thread that waits for another in a loop (ns): shorter, since such a loop is soon recognized. */
const LOOP_PAUSE = 5_000;

/** A thread of a traced program. It runs only within `go`, from one call to the next, and is stopped at all other times. */
export class LinuxThread extends WaitingThread implements Thread {
  clearAddress = 0;
  /** The signal that the real kernel is to deliver now, and what was blocked before. */
  private delivery: { readonly signal: Signal; readonly blocked: bigint } | null = null;
  /** Handlers of signals that have not returned. */
  private handlers = 0;
  /** How often it has been switched away since its last call because it spins. */
  private spins = 0;
  /** How often it has been switched away because it waits in a loop. */
  private waits = 0;
  /** Its registers at the last pause that stopped it. */
  private paused: Registers | null = null;
  /** It was in a loop without a pause when it was switched away. */
  private isInLoop = false;
  /** It was in a loop when it last ran outside of handlers, and may return there. */
  private looped = false;
  /** When it goes on, where it was switched away because it makes no calls. */
  private pause: Alarm | null = null;
  /** When that pause began, and how long it lasts at most. */
  private computing: { readonly since: Nanos; readonly most: Nanos } = { since: 0, most: 0 };
  private readonly busy = new BusyTime();
  /** Looks (`FREE_LOOKS`) since its last call of another kind. */
  private looks = 0;

  /** A new thread begins a little later. */
  begin(): void {
    this.after(this.wakeTime(), this.goStep);
  }

  /** Makes the call at which it stands, or goes on with one that waited. */
  perform(): void {
    const { process } = this;
    // A wake-up that a pause has postponed still arrives when the call has ended meanwhile.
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
    // Another thread has taken the signal that had ended its waiting.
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

  /** A signal that it doesn't block has come: it ends its waiting. */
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

  /** Makes the call at which it stands if that changes nothing: then it goes on as if it had made none. */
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

  /** Deals with stops until one is a call. `began`: what the clock showed when it began to run. */
  follow(stopped: Stop, began: Nanos): void {
    const { process, tracee } = this;
    let watch: SpinWatch | undefined;
    /** How often its registers were the same at a pause. */
    let rounds = 0;
    for (let stop = stopped; ; ) {
      if (stop === 'call' && this.look()) {
        stop = tracee.run();
        continue;
      }
      // Interruptions come at real times, so they must not flush the writes of the fast path.
      const isSecond = stop === 'signal' && tracee.signal === SIGXCPU;
      if (stop !== 'stop' && !isSecond) process.stretch.end();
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
        this.after(this.ranFor(began, busy) + this.drawStall(), this.performStep);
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
          // It has got on since it last waited.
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
      if (isSecond) {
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
      // Of the real kernel's signals only faults reach the program; all others come from its machine.
      const signal = isOurs || (bitOf(tracee.signal) & FAULTS) === 0n ? 0 : tracee.signal;
      // A fault that is blocked ends the process.
      const handles = (bitOf(signal || 1) & blockedBy(tracee)) === 0n;
      if (signal !== 0 && !this.survives(signal, handles)) return;
      stop = tracee.run(signal);
    }
  }

  /** Lets it go on, first with its next signal, if there is one that it doesn't block any more. */
  private resume(): Stop {
    this.raise();
    return this.tracee.run();
  }

  /** Has the real kernel deliver its next signal as soon as it goes on. False: there is none. */
  private raise(blocked?: bigint): boolean {
    const { process, tracee, meanwhile } = this;
    const signal = process.signals.take(this, blocked);
    if (signal === null) return false;
    this.delivery = { signal, blocked: blocked ?? this.blocked };
    // The kernel lets it in and puts back the mask from before.
    if (meanwhile !== null) this.prepare({ 0: meanwhile.at, 1: MASK_BYTES }, CALL.rt_sigsuspend);
    signalThread(process.realId, tracee.tid, signal.number);
    return true;
  }

  /** Lets the real kernel deliver a signal that was sent to the thread. False: that ends the process. */
  private deliver({ signal, blocked }: { readonly signal: Signal; readonly blocked: bigint }): boolean {
    const { actions } = this.process.signals;
    this.delivery = null;
    this.tracee.describeSignal(signal.info);
    const meanwhile = blocked | actions.blockedBy(signal.number);
    if (!this.survives(signal.number)) return false;
    // The kernel begins all handlers before the first of them runs.
    this.raise(meanwhile);
    return true;
  }

  /** Its process has a handler for a signal that it gets now; else that ends it. */
  private survives(signal: number, handles = true): boolean {
    const { process, tracee } = this;
    if (handles && process.signals.actions.effectOf(signal) === 'handler') {
      process.signals.actions.handled(signal);
      this.handlers++;
      return true;
    }
    // The kernel ends all threads, and reports the end of this one only once somebody has seen that of the others.
    process.releaseLocks();
    tracee.letGo('call', signal);
    process.end(128 + signal);
    return false;
  }

  /** It makes no call, and may wait for what another thread is to do: those get their turn. Where it stands now differs from run to run. */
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

  /** It does nothing until another thread has changed what it looks at, and stands where it does in each run. */
  private waitInLoop(began: Nanos, first: Nanos): void {
    if (this.isInLoop && this.waits === MAX_SPINS) throw endlessLoop(this.process);
    this.pauseFor(began, first * 2 ** Math.min(this.waits++, MAX_LONGER));
  }

  /** It was in a loop: looks whether it still is, which costs less than to wait until it has computed for a second. */
  private goRound(began: Nanos): void {
    const found = this.lookForLoop(began);
    if (found !== 'waits') this.follow(found === 'computes' ? this.tracee.run() : found, began);
  }

  /** Switches it away if it waits in a loop. A `Stop`: something else has stopped it meanwhile. */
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

  /** Ends its time slice, and lets it go on after a pause. */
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

  /** A pause counts as time that it has computed. Timers that run by this time don't shorten the pause: else hardly any would pass while they ring. */
  private endPause(): void {
    const { processor, machine } = this.process;
    const { since, most } = this.computing;
    this.pause = null;
    processor.spend(Math.min(most, Math.max(0, machine.now - since)));
    if (!this.hasEnded) this.go();
  }

  /** How long it has run since the clock showed `began`, and `more`. */
  private ranFor(began: Nanos, more: Nanos = 0): Nanos {
    const time = this.process.machine.ranFor(began) + more;
    this.process.processor.spend(time);
    return time;
  }
}
