import { outside } from '../../../core/determinism/thread-state.ts';
import type { FileThread, Resume, Step } from '../../../core/protocols/disk.ts';
import type { DiskGate } from '../../sim/traffic.ts';
import { ERRNO } from '../kernel/errno.ts';
import type { Thread } from '../kernel/kernel.ts';
import { CALL, numbersOf } from '../trace/calls.ts';
import type { Caller } from './call-stack.ts';
import { diskViewOf } from './disk-view.ts';
import { operationOf } from './file-events.ts';

/** A thread that is stopped at a system call, which can be answered without its handler. */
export type StoppedThread = Caller & Pick<Thread, 'id' | 'finish'>;

const SLEEPS = numbersOf('nanosleep', 'clock_nanosleep', 'select', 'pselect6');

/** The calls that do not show what a thread does next: those on mutexes, memory and open files. */
const MINOR_CALLS = numbersOf(
  ...(['futex', 'sched_yield', 'getpid', 'mmap', 'munmap', 'mprotect', 'madvise'] as const),
  ...([
    'fstat',
    'newfstatat',
    'stat',
    'lseek',
    'pread64',
    'pwrite64',
    'ftruncate',
    'fsync',
    'fdatasync',
  ] as const),
);

/** A delay of a lock, from `holdInRetry`. */
interface Refusal {
  /** Lets the thread begin its sleep. Undefined until it has reached it. */
  resume?: () => void;
}

const threads = new WeakMap<StoppedThread, GatedThread>();

/** Passes the call at which a thread is stopped to the gate. Returns true if the call must not be performed now. */
export function throughDiskGate(
  gate: DiskGate,
  thread: StoppedThread,
  call: number,
  resume: () => void,
): boolean {
  let gated = threads.get(thread);
  if (gated === undefined) threads.set(thread, (gated = new GatedThread(thread)));
  return gated.onCall(gate, call, resume);
}

/** A traced thread, as protocol modules see it. */
class GatedThread implements FileThread {
  readonly process: FileThread['process'];
  readonly holdInRetry: (() => Resume) | undefined;
  private readonly thread: StoppedThread;
  private readonly listeners: ((step: Step) => void)[] = [];
  private refusal: Refusal | undefined;

  constructor(thread: StoppedThread) {
    this.thread = thread;
    this.process = thread.process;
    this.holdInRetry = thread.id === thread.process.id ? undefined : () => this.refuseLocks();
  }

  onNextStep(listener: (step: Step) => void): void {
    this.listeners.push(listener);
  }

  onCall(gate: DiskGate, call: number, resume: () => void): boolean {
    const { thread, refusal } = this;
    if (!MINOR_CALLS.has(call)) {
      const step = SLEEPS.has(call) ? 'sleep' : call === CALL.fcntl ? 'lock' : 'other';
      for (const listener of this.listeners.splice(0)) listener(step);
      if (refusal !== undefined && step === 'sleep') {
        refusal.resume = resume;
        return true;
      }
      // The thread does not wait for the lock.
      if (step === 'other') this.refusal = undefined;
    }
    const operation = outside(() => operationOf(thread, call));
    if (operation === undefined) return false;
    const isRefused = () => this.refusal !== undefined && operation.kind.endsWith('-lock');
    let isHeld = false;
    const hold = (): Resume => {
      isHeld = true;
      return (proceeds) => void (proceeds && resume());
    };
    const fail = () => void (thread.mustFail = true);
    const disk = diskViewOf(thread.process.machine.files);
    if (!isRefused()) gate({ ...operation, disk, thread: this, hold, fail }, null);
    if (!isRefused()) return isHeld;
    thread.finish(ERRNO.EAGAIN);
    return true;
  }

  private refuseLocks(): Resume {
    const refusal: Refusal = {};
    this.refusal = refusal;
    return (proceeds) => {
      if (this.refusal === refusal) this.refusal = undefined;
      if (proceeds) refusal.resume?.();
    };
  }
}
