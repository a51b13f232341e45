// Synchronous calls of simulated processes, during which the rest of the simulation keeps running.
//
// All processes share one JavaScript stack. A process that calls `readFileSync` or `execSync` cannot be suspended, so the call itself performs
// other events of the simulation until it may return. Calls therefore nest, and an outer call cannot return before an inner one:
//
//   A: readFileSync() ──────────────────────────── returns     A is in a file call and performs the events that are due.
//        B: timer ── execSync() ──────── returns               B blocks and performs events until its child has exited.
//                      child of B ── exit
//
// A's read would now last as long as B's child. Two rules limit that distortion:
// - An event of a process that is likely to block is postponed until the file call has returned (`mustWait`). Above, B's timer would fire after
//   A's read.
// - If an outer call is still more than `MAX_DELAY` late, the inner call is reported as unsupported (`overdueCall`).

import type { Nanos } from '../../../core/world/nanos.ts';
import type { RandomStream } from '../../../core/world/random.ts';
import { hasHttp2 } from '../bindings/http2.ts';
import type { Owner } from '../bindings/owner.ts';
import type { Kernel } from '../machine/kernel.ts';
import type { AsyncContext } from './async-context.ts';
import { afterCall, isRunning, mayWait, meanwhile, type Runner } from './current-process.ts';
import { ProcessEndedError } from './ended.ts';

/**
 * A file call takes `MAX_FILE_CALL / 2 ** n` for a random n below `HALVINGS`, so at least a microsecond. The duration is
 * chosen only if another event is due within `MAX_FILE_CALL`; otherwise it makes no difference.
 */
const MAX_FILE_CALL: Nanos = 512_000;
const HALVINGS = 10;

/** Limit on the events within one file call, so that the call always returns. */
const MAX_EVENTS = 10_000;

/** An event is postponed for at most this many consecutive file calls of other processes, which take about 20 ms. */
const MAX_POSTPONEMENTS = 200;

/** How late an outer call may return because of an inner call. A busy real machine causes similar delays. */
const MAX_DELAY: Nanos = 20_000_000;

/**
 * Whether the next event of a process is expected to block.
 * - `starting`: yes, since nothing is known before its first event has ended.
 * - `nonblocking`: no.
 * - `blocking`: yes, for the rest of its life. It has blocked before, has loaded `execSync`, has threads, or is a thread.
 */
type BlockingState = 'starting' | 'nonblocking' | 'blocking';

/** A synchronous call that has not returned yet. */
interface PendingCall {
  /** Name of the function, for messages. */
  readonly name: string;
  /** Whether the call could return now, if no inner call were in its way. */
  canReturn(): boolean;
  /** The time at which `canReturn` first returned true. */
  dueSince?: Nanos;
}

/** The pending calls of all processes, outermost first. */
const pendingCalls: PendingCall[] = [];

/** The part of a process that its calls use. */
export interface WaitingProcess extends Owner, Runner {
  /** Whether a fault or a signal has paused the process. */
  readonly isStopped: boolean;
  readonly async: AsyncContext;
  kill(): void;
}

/** The synchronous calls of one process. */
export class Waits {
  /** Whether the process's own code is inside a synchronous call. Calls by its thread pool do not count. */
  isInCall = false;
  private state: BlockingState = 'starting';
  /** How often the process's events were postponed since it last ran outside any file call. */
  private postponements = 0;
  private readonly process: WaitingProcess;
  /** RNG for the durations of file calls. */
  private readonly delays: RandomStream;

  constructor(process: WaitingProcess) {
    this.process = process;
    this.delays = process.random.fork('calls');
  }

  /** Notes that any later event of the process may block. */
  expectBlocking(): void {
    this.state = 'blocking';
  }

  /**
   * Whether the process cannot handle an event now. Either it is inside a call itself, or it may block and would delay
   * another process's file call. In the second case, `resume` is called when that file call has returned.
   */
  mustWait(resume: () => void): boolean {
    if (this.isInCall) return true;
    if (mayWait()) {
      this.postponements = 0;
      return false;
    }
    if (this.state === 'nonblocking' || this.postponements === MAX_POSTPONEMENTS) return false;
    this.postponements++;
    afterCall(resume);
    return true;
  }

  /** Call after each event of the process. */
  settle(): void {
    if (this.state === 'starting')
      this.state = this.process.program.thread === undefined ? 'nonblocking' : 'blocking';
  }

  /** Runs other events for the duration of a file call, which ends at `done` or after a random time. */
  forFiles(done?: Nanos): void {
    if (!mayWait()) return;
    const { process } = this;
    const { kernel } = process;
    const caller = isRunning(process) ? 'process' : 'thread pool';
    const start = caller === 'process' ? Math.max(process.clock.busyUntil, kernel.now) : kernel.now;
    if (kernel.upcoming > (done ?? start + MAX_FILE_CALL)) return;
    const until = done ?? start + MAX_FILE_CALL / 2 ** this.delays.int(HALVINGS);
    const call = { name: 'a call for files', canReturn: () => kernel.now >= until };
    this.during('call', call, caller, () => {
      for (let events = 0; events < MAX_EVENTS && process.alive && kernel.upcoming <= until; events++)
        kernel.step();
    });
  }

  /** Blocks the process until `isOver` returns true. `name` is the blocking function, for messages. */
  block(name: string, isOver: () => boolean): void {
    const { process } = this;
    const { kernel } = process;
    this.expectBlocking();
    const canReturn = () => process.alive && !process.isStopped && isOver();
    const deadline = kernel.now + MAX_DELAY;
    if (hasHttp2()) kernel.at(deadline, () => {});
    this.during('blocked', { name, canReturn }, 'process', () => {
      while (process.alive && !canReturn()) {
        const outer = overdueCall(kernel);
        if (outer !== undefined)
          process.group.refuse(`${name} that outlasts ${outer.name} of another thread or process`);
        else if (kernel.now >= deadline && hasHttp2())
          process.group.refuse(`${name} beside an open HTTP/2 connection`);
        else if (!kernel.stepWithin()) process.kill();
      }
    });
  }

  /** Runs other events within a call. Throws if one of those events has ended the process. */
  private during(
    kind: 'call' | 'blocked',
    call: PendingCall,
    caller: 'process' | 'thread pool',
    act: () => void,
  ): void {
    const { process } = this;
    const wasInCall = this.isInCall;
    // The thread pool keeps working while the process is blocked.
    this.isInCall ||= caller === 'process';
    pendingCalls.push(call);
    try {
      process.async.apart(() => meanwhile(kind, act));
    } catch (error) {
      // Rethrow a simulator error in a later event, so that the program cannot catch it. A blocked process is killed, because
      // it cannot continue before its call is over.
      if (kind === 'blocked') process.kill();
      process.kernel.at(process.kernel.now, () => {
        throw error;
      });
    }
    pendingCalls.pop();
    this.isInCall = wasInCall;
    if (!process.alive) throw new ProcessEndedError();
  }
}

/** Finds an outer call that the innermost call has kept from returning for `MAX_DELAY`. */
function overdueCall(kernel: Kernel): PendingCall | undefined {
  return pendingCalls.slice(0, -1).find((call) => {
    if (!call.canReturn()) return false;
    if (call.dueSince === undefined) {
      call.dueSince = kernel.now;
      // Schedule an empty event, or the next check might come much later.
      kernel.at(kernel.now + MAX_DELAY, () => {});
    }
    return kernel.now >= call.dueSince + MAX_DELAY;
  });
}
