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

/** The first real-time signal. Real-time signals queue, whereas a standard signal is pending at most once (signal(7)). */
export const SIGRTMIN = 32;

/** The bit of a signal in a mask. */
export function bitOf(signal: number): bigint {
  return 1n << BigInt(signal - 1);
}

/** Signals that do nothing by default: CHLD, URG, WINCH. */
export const IGNORED_BY_DEFAULT = bitOf(SIGCHLD) | bitOf(23) | bitOf(28);
/** Signals that stop a process by default: STOP, TSTP, TTIN, TTOU. */
export const STOP_SIGNALS = bitOf(SIGSTOP) | bitOf(20) | bitOf(21) | bitOf(22);
/** Signals that can't be blocked, caught or ignored: KILL, STOP. */
export const UNBLOCKABLE = bitOf(SIGKILL) | bitOf(SIGSTOP);

/** Synchronous signals, which a thread causes itself: ILL, TRAP, BUS, FPE, SEGV, SYS. */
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

/** A signal to be delivered, with its `siginfo_t`. */
export interface Signal {
  readonly number: number;
  readonly info: Buffer;
  /** Called when the signal is dequeued. */
  readonly taken?: () => void;
}

const SI_MAX_SIZE = 128;

/** Creates a signal from a process, or from the kernel if `sender` is null. */
export function signalFrom(sender: Identity | null, number: number, code: number = CODE.SI_USER): Signal {
  const info = Buffer.alloc(SI_MAX_SIZE);
  info.writeInt32LE(number, 0);
  info.writeInt32LE(code, 8);
  info.writeInt32LE(sender?.id ?? 0, 16);
  info.writeInt32LE((sender?.user ?? USER) | 0, 20);
  return { number, info };
}

/** The ID of the process that has sent a signal, or 0 for the kernel. */
export function senderOf({ info }: Signal): number {
  return info.readInt32LE(16);
}

/** Creates the signal of a POSIX timer (timer_create(2)). `value` is the 8-byte `sigval`. */
export function signalOfTimer(timer: number, number: number, value: Uint8Array): Signal {
  const info = Buffer.alloc(SI_MAX_SIZE);
  info.writeInt32LE(number, 0);
  info.writeInt32LE(CODE.SI_TIMER, 8);
  info.writeInt32LE(timer, 16);
  info.set(value, 24);
  return { number, info };
}

/** Creates a SIGCHLD. `status` is the child's exit code or the signal that it received. */
export function signalOfChild(child: Identity, code: number, status: number): Signal {
  const signal = signalFrom(child, SIGCHLD, code);
  signal.info.writeInt32LE(status, 24);
  return signal;
}

export const WCOREFLAG = 0x80;

/** Converts a wait status to the `si_code` and `si_status` of SIGCHLD. */
export function endOf(status: number): { readonly code: number; readonly value: number } {
  const signal = status & 0x7f;
  if (signal === 0) return { code: CODE.CLD_EXITED, value: status >> 8 };
  return { code: (status & WCOREFLAG) === 0 ? CODE.CLD_KILLED : CODE.CLD_DUMPED, value: signal };
}

/** The pending signals of a thread or of a process. */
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

  /** Queues a signal. Returns false if it merges with a pending standard signal of the same number. */
  add(signal: Signal): boolean {
    if (signal.number < SIGRTMIN && this.signals.some(({ number }) => number === signal.number)) return false;
    this.signals.push(signal);
    return true;
  }

  /** Returns the pending signal in `mask` with the lowest number. */
  first(mask: bigint): Signal | null {
    let first: Signal | null = null;
    for (const signal of this.signals)
      if ((bitOf(signal.number) & mask) !== 0n && signal.number < (first?.number ?? Number.POSITIVE_INFINITY))
        first = signal;
    return first;
  }

  remove(signal: Signal): void {
    if (!this.signals.includes(signal)) return;
    this.signals = this.signals.filter((other) => other !== signal);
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
  /**
   * Whether the process is PID 1 of a container. It ignores signals without a handler, except SIGKILL and SIGSTOP from outside
   * (pid_namespaces(7)).
   */
  private readonly isInit: boolean;

  constructor(isInit = false) {
    this.isInit = isInit;
  }

  /** `action` is the kernel's `struct sigaction`. */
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
    if (this.isInit && (bit & UNBLOCKABLE) === 0n) return 'nothing';
    if ((bit & STOP_SIGNALS) !== 0n) return 'stop';
    return signal === SIGCONT || (bit & IGNORED_BY_DEFAULT) !== 0n ? 'nothing' : 'end';
  }

  /** Whether interrupted calls restart after the signal's handler. */
  restarts(signal: number): boolean {
    return ((this.actions.get(signal)?.flags ?? 0) & SA_RESTART) !== 0;
  }

  /** The signals that are additionally blocked while the handler of `signal` runs. */
  blockedBy(signal: number): bigint {
    const { flags = 0, mask = 0n } = this.actions.get(signal) ?? {};
    return (flags & SA_NODEFER) === 0 ? mask | bitOf(signal) : mask;
  }

  /** Resets a one-shot handler (SA_RESETHAND) when it is invoked. */
  handled(signal: number): void {
    if (((this.actions.get(signal)?.flags ?? 0) & SA_RESETHAND) !== 0) this.actions.delete(signal);
  }

  /** Whether exited children are reaped automatically. */
  get leavesNoZombies(): boolean {
    const { handler = SIG_DFL, flags = 0 } = this.actions.get(SIGCHLD) ?? {};
    return handler === SIG_IGN || (flags & SA_NOCLDWAIT) !== 0;
  }

  get reportsStops(): boolean {
    return ((this.actions.get(SIGCHLD)?.flags ?? 0) & SA_NOCLDSTOP) === 0;
  }

  /** The masks of ignored and of caught signals. */
  get masks(): { readonly ignored: bigint; readonly caught: bigint } {
    let [ignored, caught] = [0n, 0n];
    for (const [signal, { handler }] of this.actions)
      if (handler === SIG_IGN) ignored |= bitOf(signal);
      else if (handler !== SIG_DFL) caught |= bitOf(signal);
    return { ignored, caught };
  }

  /** Copies the actions for a child process. */
  fork(): SignalActions {
    const child = new SignalActions();
    for (const [signal, action] of this.actions) child.actions.set(signal, action);
    return child;
  }

  /** Resets handlers to the default action, as execve(2) does. Ignored signals stay ignored. */
  onExec(): void {
    for (const [signal, { handler }] of [...this.actions])
      if (handler !== SIG_IGN) this.actions.delete(signal);
  }
}
