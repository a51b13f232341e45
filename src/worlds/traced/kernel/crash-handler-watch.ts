import { outside } from '../../../core/determinism/thread-state.ts';
import { failedCheckIn } from '../../../core/ledger/failed-checks.ts';
import { MILLISECOND, type Nanos } from '../../../core/world/nanos.ts';
import { BUG_REPORT_START } from '../../servers/bug-report.ts';
import type { SignalOrigin } from '../debug/crash-site.ts';
import { Registers } from '../processors/registers.ts';
import { type Caller, isInSignalHandler, type Position, positionOf } from '../sites/call-stack.ts';

const SIGABRT = 6;

/** SIGILL, SIGABRT, SIGBUS, SIGFPE and SIGSEGV. The handlers of other signals may wait for a long time by design. */
const FATAL_SIGNALS: ReadonlySet<number> = new Set([4, SIGABRT, 7, 8, 11]);

/** A handler has hung if it is still running at this many consecutive checks. A pause of the process counts as one check. */
const MAX_CHECKS = 8;
const CHECK_INTERVAL: Nanos = 250 * MILLISECOND;

/** A handler recurses if it has failed this often within itself. */
const MAX_DEPTH = 8;

/** A handler repairs nothing if it has returned this often to an instruction that faults again with the same registers. */
const MAX_RETRIES = 200;

/** The servers that never continue after they have begun a bug report. Other programs may only pass their output on. */
const REPORTS_BUGS = /redis|valkey|keydb/;

/** A cheap filter for `failedCheckIn`. */
const MAY_BE_FAILED_CHECK = /assert|is not true|Guru|Check failed|invariant|BUG: |panic/i;

/** The number of different failed checks that a thread remembers. */
const MAX_STATEMENTS = 16;

/** The failure that has started a crash handler. `at` is absent if the program began its report without a signal. */
export interface Failure {
  readonly signal: number;
  readonly origin: SignalOrigin;
  readonly at?: Position;
}

/** The operations of a thread that the watch needs. */
export interface WatchedThread {
  /** Calls `action` after `delay`, or once the process continues if it is paused then. */
  later(delay: Nanos, action: () => void): void;
  /** Ends the process as if it had no handler. */
  crash(failure: Failure): void;
}

interface RunningHandler extends Failure {
  /** The number of signal handlers that were active before it. */
  readonly level: number;
  depth: number;
  retries: number;
  checks: number;
  /** Whether it has returned to the instruction that faulted, and the thread has made no system call since. */
  isRetrying: boolean;
}

/** The latest of consecutive reports of one failed check, each `stride` bytes deeper in the stack. */
interface Recursion {
  readonly sp: number;
  readonly stride: number;
  readonly depth: number;
}

/**
 * Ends a process whose crash handler hangs, recurses, or keeps returning to the same fault. The handlers of a runtime such as the JVM
 * return, and other handlers leave through siglongjmp(3), so only the stack shows whether a handler is still running.
 */
export class CrashHandlerWatch {
  private readonly thread: Caller;
  private readonly actions: WatchedThread;
  private readonly recursions = new Map<string, Recursion>();
  private handler: RunningHandler | null = null;
  private registersAtFault: Registers | null = null;
  private isCheckScheduled = false;

  constructor(thread: Caller, actions: WatchedThread) {
    this.thread = thread;
    this.actions = actions;
  }

  /** Call this before a handler runs. Returns false if the process has crashed instead. */
  onHandler(signal: number, origin: SignalOrigin, level: number): boolean {
    if (!FATAL_SIGNALS.has(signal) || origin === 'other') return true;
    const { handler, thread } = this;
    const registers = thread.tracee.readRegisters();
    if (handler?.isRetrying && this.registersAtFault?.bytes.equals(registers.bytes)) {
      handler.isRetrying = false;
      handler.retries++;
    } else if (handler !== null && this.isRunning(handler)) handler.depth++;
    else {
      this.registersAtFault = (this.registersAtFault ?? new Registers()).copy(registers);
      this.begin({ signal, origin, at: positionOf(thread) }, level);
      return true;
    }
    if (handler.depth < MAX_DEPTH && handler.retries < MAX_RETRIES) return true;
    this.actions.crash(handler);
    return false;
  }

  /** Call this when rt_sigreturn has restored the registers. */
  onHandlerReturn(level: number): void {
    const { handler } = this;
    if (handler?.at === undefined || level > handler.level) return;
    handler.isRetrying = handler.origin === 'fault' && positionOf(this.thread).pc === handler.at.pc;
    if (!handler.isRetrying) this.handler = null;
  }

  /** Call this at any other system call. */
  onCall(): void {
    if (this.handler?.isRetrying) this.handler = null;
  }

  /** Call this when the thread has printed. An assertion may enter the crash handler by a plain call. */
  onOutput(text: string): void {
    if (!MAY_BE_FAILED_CHECK.test(text) && !text.includes('BUG REPORT START')) return;
    const lines = text.split('\n');
    const beginsReport =
      REPORTS_BUGS.test(this.thread.process.program) && lines.some((line) => BUG_REPORT_START.test(line));
    const failure: Failure = { signal: SIGABRT, origin: 'self' };
    if (beginsReport && (this.handler === null || !this.isRunning(this.handler))) this.begin(failure, 0);
    const statement = failedCheckIn('', lines)?.statement;
    if (statement !== undefined && this.depthOf(statement) === MAX_DEPTH)
      this.actions.later(0, () => this.actions.crash(this.handler ?? failure));
  }

  private depthOf(statement: string): number {
    const { sp } = positionOf(this.thread);
    const last = this.recursions.get(statement);
    const stride = (last?.sp ?? sp) - sp;
    const depth = stride > 0 && stride === last?.stride ? last.depth + 1 : 1;
    if (last === undefined && this.recursions.size === MAX_STATEMENTS) this.recursions.clear();
    this.recursions.set(statement, { sp, stride, depth });
    return depth;
  }

  private begin(failure: Failure, level: number): void {
    this.handler = { ...failure, level, depth: 1, retries: 0, checks: 0, isRetrying: false };
    if (!this.isCheckScheduled) this.scheduleCheck();
  }

  private isRunning({ at, isRetrying }: RunningHandler): boolean {
    return at === undefined || (!isRetrying && outside(() => isInSignalHandler(this.thread)));
  }

  private scheduleCheck(): void {
    this.isCheckScheduled = true;
    this.actions.later(CHECK_INTERVAL, () => {
      const { handler } = this;
      this.isCheckScheduled = false;
      if (handler === null || !this.isRunning(handler)) this.handler = null;
      else if (++handler.checks === MAX_CHECKS) this.actions.crash(handler);
      else this.scheduleCheck();
    });
  }
}
