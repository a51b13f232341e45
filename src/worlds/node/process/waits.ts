import type { Nanos } from '../../../core/world/nanos.ts';
import type { RandomStream } from '../../../core/world/random.ts';
import { hasHttp2 } from '../bindings/http2.ts';
import type { Owner } from '../bindings/owner.ts';
import type { Kernel } from '../machine/kernel.ts';
import type { AsyncContext } from './async-context.ts';
import { afterCall, isRunning, mayWait, meanwhile, type Runner } from './current-process.ts';
import { Ended } from './ended.ts';

/**
 * Longest time of a system call for files. The time of a call is this, halved fewer than `HALVINGS` times: at least a microsecond.
 * It is drawn only if another event is due within the longest time; otherwise it makes no difference.
 */
const LONGEST: Nanos = 512_000;
const HALVINGS = 10;

/** Bound on the events within one system call, so that the call always ends. */
const MAX_EVENTS = 10_000;

/** Calls for files that another process awaits before it runs within them: some 20 ms. */
const MAX_AWAITED = 200;

/** Time by which others may be late while a process blocks, as on a busy machine. */
const LATEST: Nanos = 20_000_000;

/** A call in which a process stands still while others run. They run on the same stack, so it can't go on before the calls above it have ended. */
interface Wait {
  /** Name of the function that waits, for messages. */
  readonly call: string;
  /** Whether the process could go on. */
  isDue(): boolean;
  /** Time at which it could have gone on first. */
  since?: Nanos;
}

/** Calls under way, each within the one before. */
const underWay: Wait[] = [];

/** The part of a process that its calls use. */
export interface WaitingProcess extends Owner, Runner {
  /** Whether a fault or a signal has paused it. */
  readonly isStopped: boolean;
  readonly async: AsyncContext;
  kill(): void;
}

/** Calls of one process during which other events happen. */
export class Waits {
  /** Whether its code is within such a call. */
  isWithin = false;
  /** Whether its program has what blocks: `execSync`, or threads to wait for. */
  canBlock = false;
  /** Whether its next event is likely to block: its first one, any of a thread, and all others once it has blocked. */
  mayBlock = true;
  private hasBlocked = false;
  /** Calls of others that it has awaited since it last ran outside of any. */
  private awaited = 0;
  private readonly process: WaitingProcess;
  /** Durations of system calls. */
  private readonly delays: RandomStream;

  constructor(process: WaitingProcess) {
    this.process = process;
    this.delays = process.random.fork('calls');
  }

  /**
   * Whether the process can't run now: it is within such a call, or another one is within a call for files and would be late if this one blocked.
   * `goOn` is called after that other call. Of calls that follow each other without end it awaits only the first.
   */
  mustWait(goOn: () => void): boolean {
    if (this.isWithin) return true;
    if (mayWait()) this.awaited = 0;
    if (!(this.mayBlock || this.canBlock) || mayWait() || this.awaited === MAX_AWAITED) return false;
    this.awaited++;
    afterCall(goOn);
    return true;
  }

  /** To be called after each event of the process. */
  settle(): void {
    this.mayBlock = this.hasBlocked || this.process.program.thread !== undefined;
  }

  /** Waits within a system call for files, until `done` or for a drawn time. */
  forFiles(done?: Nanos): void {
    if (!mayWait()) return;
    const { process } = this;
    const { kernel } = process;
    // Otherwise a thread of its thread pool makes the call.
    const isItself = isRunning(process);
    const begun = isItself ? Math.max(process.clock.busyUntil, kernel.now) : kernel.now;
    if (kernel.upcoming > (done ?? begun + LONGEST)) return;
    const until = done ?? begun + LONGEST / 2 ** this.delays.int(HALVINGS);
    const wait = { call: 'a call for files', isDue: () => kernel.now >= until };
    this.during('call', wait, isItself, () => {
      for (let events = 0; events < MAX_EVENTS && process.alive && kernel.upcoming <= until; events++)
        kernel.step();
    });
  }

  /** Blocks until `isOver`. */
  block(call: string, isOver: () => boolean): void {
    const { process } = this;
    const { kernel } = process;
    this.hasBlocked = true;
    const isDue = () => process.alive && !process.isStopped && isOver();
    const patience = kernel.now + LATEST;
    if (hasHttp2()) kernel.at(patience, () => {});
    this.during('blocked', { call, isDue }, true, () => {
      while (process.alive && !isDue()) {
        const other = overdue(kernel);
        if (other !== undefined)
          process.group.refuse(`${call} that outlasts ${other.call} of another thread or process`);
        else if (kernel.now >= patience && hasHttp2())
          process.group.refuse(`${call} beside an open HTTP/2 connection`);
        else if (!kernel.stepWithin()) process.kill();
      }
    });
  }

  /** Performs other events within a call. Throws if one of them has ended the process. */
  private during(why: 'call' | 'blocked', wait: Wait, isItself: boolean, act: () => void): void {
    const { process } = this;
    const { isWithin } = this;
    // Its thread pool goes on while it is blocked.
    this.isWithin ||= isItself;
    underWay.push(wait);
    try {
      process.async.apart(() => meanwhile(why, act));
    } catch (error) {
      // An error of the simulation must not reach the program, which can't go on before its call is over.
      if (why === 'blocked') process.kill();
      process.kernel.at(process.kernel.now, () => {
        throw error;
      });
    }
    underWay.pop();
    this.isWithin = isWithin;
    if (!process.alive) throw new Ended();
  }
}

/** Finds a call that ended too long ago, while the newest one still lasts. */
function overdue(kernel: Kernel): Wait | undefined {
  return underWay.slice(0, -1).find((wait) => {
    if (!wait.isDue()) return false;
    if (wait.since === undefined) {
      wait.since = kernel.now;
      // The next event may be far away.
      kernel.at(kernel.now + LATEST, () => {});
    }
    return kernel.now >= wait.since + LATEST;
  });
}
