import { USER } from './user.ts';
import type { Identity } from './users/credentials.ts';

export const SIGKILL = 9;
export const SIGPIPE = 13;
export const SIGALRM = 14;
export const SIGCHLD = 17;
export const SIGCONT = 18;
export const SIGSTOP = 19;
export const SIGXFSZ = 25;
export const SIGVTALRM = 26;
export const SIGPROF = 27;
export const SIGIO = 29;
export const SIGRTMAX = 64;

/** From here on each signal that is sent counts; of the others one waits at most (signal(7)). */
export const SIGRTMIN = 32;

/** The bit of a signal in a mask. */
export function bitOf(signal: number): bigint {
  return 1n << BigInt(signal - 1);
}

/** Signals that do nothing by default: CHLD, URG, WINCH. */
export const HARMLESS = bitOf(SIGCHLD) | bitOf(23) | bitOf(28);
/** Signals that stop a process by default: STOP, TSTP, TTIN, TTOU. */
export const STOPPING = bitOf(SIGSTOP) | bitOf(20) | bitOf(21) | bitOf(22);
/** Signals that can't be blocked, caught or ignored: KILL, STOP. */
export const UNBLOCKABLE = bitOf(SIGKILL) | bitOf(SIGSTOP);

/** Sent by the kernel for what a thread has done itself: ILL, TRAP, BUS, FPE, SEGV, SYS. */
export const FAULTS = bitOf(4) | bitOf(5) | bitOf(7) | bitOf(8) | bitOf(11) | bitOf(31);

/** Why a signal was sent (`si_code`, sigaction(2)). */
export const CODE = {
  SI_USER: 0,
  SI_KERNEL: 0x80,
  SI_QUEUE: -1,
  SI_TIMER: -2,
  SI_TKILL: -6,
  CLD_EXITED: 1,
  CLD_KILLED: 2,
  CLD_DUMPED: 3,
  CLD_STOPPED: 5,
  CLD_CONTINUED: 6,
} as const;

/** A signal on its way to a program, with what that gets to know of it (`siginfo_t`). */
export interface Signal {
  readonly number: number;
  readonly info: Buffer;
  /** Called when it waits no more. */
  readonly taken?: () => void;
}

const SI_MAX_SIZE = 128;

/** Sent by a process, or by the kernel on behalf of one; null: by the kernel itself. */
export function signalFrom(sender: Identity | null, number: number, code: number = CODE.SI_USER): Signal {
  const info = Buffer.alloc(SI_MAX_SIZE);
  info.writeInt32LE(number, 0);
  info.writeInt32LE(code, 8);
  info.writeInt32LE(sender?.id ?? 0, 16);
  info.writeInt32LE((sender?.user ?? USER) | 0, 20);
  return { number, info };
}

/** The signal of a timer (timer_create(2)). `value`: eight bytes that come with it. */
export function signalOfTimer(timer: number, number: number, value: Uint8Array): Signal {
  const info = Buffer.alloc(SI_MAX_SIZE);
  info.writeInt32LE(number, 0);
  info.writeInt32LE(CODE.SI_TIMER, 8);
  info.writeInt32LE(timer, 16);
  info.set(value, 24);
  return { number, info };
}

/** The signal that informs a parent about a child. `status`: its exit code, or the signal. */
export function signalOfChild(child: Identity, code: number, status: number): Signal {
  const signal = signalFrom(child, SIGCHLD, code);
  signal.info.writeInt32LE(status, 24);
  return signal;
}

export const WCOREFLAG = 0x80;

/** How a process has ended, by its status: the code and the value with which its parent is informed. */
export function endOf(status: number): { readonly code: number; readonly value: number } {
  const signal = status & 0x7f;
  if (signal === 0) return { code: CODE.CLD_EXITED, value: status >> 8 };
  return { code: (status & WCOREFLAG) === 0 ? CODE.CLD_KILLED : CODE.CLD_DUMPED, value: signal };
}

/** Signals that wait for a thread, or for any thread of a process. */
export class PendingSignals {
  private signals: Signal[] = [];

  get isEmpty(): boolean {
    return this.signals.length === 0;
  }

  get count(): number {
    return this.signals.length;
  }

  get mask(): bigint {
    return this.signals.reduce((mask, { number }) => mask | bitOf(number), 0n);
  }

  /** Adds a signal. False: the same one waits already, and counts for both. */
  add(signal: Signal): boolean {
    if (signal.number < SIGRTMIN && this.signals.some(({ number }) => number === signal.number)) return false;
    this.signals.push(signal);
    return true;
  }

  /** The one of these that comes first: that with the lowest number. */
  first(mask: bigint): Signal | null {
    let first: Signal | null = null;
    for (const signal of this.signals)
      if ((bitOf(signal.number) & mask) !== 0n && signal.number < (first?.number ?? Number.POSITIVE_INFINITY))
        first = signal;
    return first;
  }

  /** It waits no more. */
  remove(signal: Signal): void {
    if (!this.signals.includes(signal)) return;
    this.signals = this.signals.filter((one) => one !== signal);
    signal.taken?.();
  }

  drop(mask: bigint): void {
    for (const signal of this.signals) if ((bitOf(signal.number) & mask) !== 0n) this.remove(signal);
  }
}

const SIG_DFL = 0;
const SIG_IGN = 1;
const SA_RESTART = 0x1000_0000;
const SA_NODEFER = 0x4000_0000;
const SA_NOCLDSTOP = 1;
const SA_NOCLDWAIT = 2;
const SA_RESETHAND = 0x8000_0000;

interface Action {
  readonly handler: number;
  readonly flags: number;
  readonly mask: bigint;
}

/** The effect of a signal on a process. */
export type Effect = 'nothing' | 'handler' | 'stop' | 'end';

/** The signal actions of a process (sigaction(2)). The real kernel calls the handlers. */
export class SignalActions {
  private readonly actions = new Map<number, Action>();
  /** They belong to the first process of a container. Without a handler no signal does anything to it but SIGKILL and SIGSTOP, which only come from outside (pid_namespaces(7)). */
  private readonly areOfFirst: boolean;

  constructor(areOfFirst = false) {
    this.areOfFirst = areOfFirst;
  }

  /** `action`: a `struct sigaction` as the kernel has it. */
  set(signal: number, action: Buffer): void {
    this.actions.set(signal, {
      handler: Number(action.readBigUInt64LE(0)),
      flags: action.readInt32LE(8),
      mask: action.readBigUInt64LE(24),
    });
  }

  effectOf(signal: number): Effect {
    const handler = this.actions.get(signal)?.handler ?? SIG_DFL;
    if (handler === SIG_IGN) return 'nothing';
    if (handler !== SIG_DFL) return 'handler';
    const bit = bitOf(signal);
    if (this.areOfFirst && (bit & UNBLOCKABLE) === 0n) return 'nothing';
    if ((bit & STOPPING) !== 0n) return 'stop';
    return signal === SIGCONT || (bit & HARMLESS) !== 0n ? 'nothing' : 'end';
  }

  /** Whether calls that a signal has interrupted are made anew after its handler. */
  restarts(signal: number): boolean {
    return ((this.actions.get(signal)?.flags ?? 0) & SA_RESTART) !== 0;
  }

  /** Signals that are blocked while the handler of one runs, besides those that were blocked before. */
  blockedBy(signal: number): bigint {
    const { flags = 0, mask = 0n } = this.actions.get(signal) ?? {};
    return (flags & SA_NODEFER) === 0 ? mask | bitOf(signal) : mask;
  }

  /** Notes that the handler of a signal is called, which may be for one time only (SA_RESETHAND). */
  handled(signal: number): void {
    if (((this.actions.get(signal)?.flags ?? 0) & SA_RESETHAND) !== 0) this.actions.delete(signal);
  }

  /** Children that end leave nothing behind for which to wait. */
  get leavesNoZombies(): boolean {
    const { handler = SIG_DFL, flags = 0 } = this.actions.get(SIGCHLD) ?? {};
    return handler === SIG_IGN || (flags & SA_NOCLDWAIT) !== 0;
  }

  get reportsStops(): boolean {
    return ((this.actions.get(SIGCHLD)?.flags ?? 0) & SA_NOCLDSTOP) === 0;
  }

  /** The signals that are ignored, and those that have handlers. */
  get masks(): { readonly ignored: bigint; readonly caught: bigint } {
    let [ignored, caught] = [0n, 0n];
    for (const [signal, { handler }] of this.actions)
      if (handler === SIG_IGN) ignored |= bitOf(signal);
      else if (handler !== SIG_DFL) caught |= bitOf(signal);
    return { ignored, caught };
  }

  /** The actions of a child. */
  fork(): SignalActions {
    const child = new SignalActions();
    for (const [signal, action] of this.actions) child.actions.set(signal, action);
    return child;
  }

  /** Another program has no handlers yet; what was ignored still is. */
  onExec(): void {
    for (const [signal, { handler }] of [...this.actions])
      if (handler !== SIG_IGN) this.actions.delete(signal);
  }
}
