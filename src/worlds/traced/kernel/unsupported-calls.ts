import { CRASH_SIGNALS } from '../../../../histories/excuses.ts';
import { SurvivalWatch, survivalsOf } from '../../servers/survived-refusals.ts';
import { FinalOutput, type Progress, UnsupportedUses } from '../../servers/unsupported-features.ts';
import { numbersOf } from '../trace/calls.ts';
import { ERRNO } from './errno.ts';
import type { Job } from './job.ts';
import type { Process, Thread, UnsupportedLog } from './kernel.ts';
import { bitOf, FAULTS, SIGRTMAX } from './signals.ts';

/** Names and messages by which runtimes report the errors of unsupported calls, in lower case. */
const ERROR_PHRASES: Readonly<Record<number, readonly string[]>> = {
  [ERRNO.ENOSYS]: ['enosys', 'function not implemented'],
  [ERRNO.EPERM]: ['eperm', 'operation not permitted'],
  [ERRNO.EOPNOTSUPP]: ['eopnotsupp', 'enotsup', 'operation not supported'],
  [ERRNO.EAFNOSUPPORT]: ['eafnosupport', 'address family not supported'],
  [ERRNO.ENOPROTOOPT]: ['enoprotoopt', 'protocol not available'],
  [ERRNO.EPROTONOSUPPORT]: ['eprotonosupport', 'protocol not supported'],
  [ERRNO.ENXIO]: ['enxio', 'no such device or address'],
  [ERRNO.EILSEQ]: ['eilseq', 'incomplete multibyte', 'illegal byte sequence'],
  [ERRNO.ENOEXEC]: ['enoexec', 'exec format error'],
};

/** Calls that show that a thread has continued with its work. */
const PROGRESS_CALLS = numbersOf('listen', 'accept', 'accept4');

/** Calls that a dying process makes to print an error message or in abort(3). They do not count as further work. */
const PRINT_CALLS = numbersOf('write', 'writev');
const IDENTITY_CALLS = numbersOf('getpid', 'gettid');

/** Whether a process receives a signal because of its own error, rather than from outside or at a resource limit. */
function isOwnError(signal: number): boolean {
  return (bitOf(signal) & FAULTS) !== 0n || CRASH_SIGNALS.get(signal) === 'SIGABRT';
}

type Owner = Pick<Process, 'machine' | 'program'> & { readonly job: Job; readonly script: string };

/** Records the unsupported system calls of a traced process, to decide at its exit whether it died of one. */
export class UnsupportedCalls implements UnsupportedLog {
  private readonly process: Owner;
  private readonly uses = new UnsupportedUses();
  /** The number of calls since the first unsupported call. */
  private calls = 0;
  /** The cause of death of the child that failed last. A shell or a supervisor may fail in turn. */
  private childFailure = new UnsupportedUses();
  /** Null until the first refusal. */
  private watch: SurvivalWatch | null = null;

  constructor(process: Owner) {
    this.process = process;
  }

  add(thread: Thread, what: string, errno: number, isEssential: boolean): number {
    const isReportedIn = (output: string): boolean => {
      const text = output.toLowerCase();
      const number = new RegExp(`(errno\\W{0,3}|os error )${-errno}\\b`);
      return (
        number.test(text) ||
        text.split(/\W+/).includes(what) ||
        (ERROR_PHRASES[errno] ?? []).some((word) => text.includes(word))
      );
    };
    this.process.job.refused ??= new Set();
    this.process.job.refused.add(what);
    // Programs expect the other errors from an older kernel, and use a fallback.
    if (isEssential || errno === ERRNO.EPERM) this.process.job.onRefusal?.(what);
    this.uses.add({ what, isEssential, isReportedIn, thread: thread.id }, this.now);
    this.watchSurvival(what, thread.id);
    return errno;
  }

  onCall(thread: Thread): void {
    const { call } = thread;
    if (this.watch !== null) {
      const { now } = this.process.machine;
      if (PROGRESS_CALLS.has(call)) this.watch.onServing(now, thread.id);
      else this.watch.onActivity(now);
    }
    if (this.uses.isEmpty) return;
    if (PROGRESS_CALLS.has(call)) this.uses.tolerate(thread.id);
    if (!IDENTITY_CALLS.has(call) && !(PRINT_CALLS.has(call) && thread.int(0) <= 2)) this.calls++;
  }

  onChildFailed(cause: string | null): void {
    this.childFailure = new UnsupportedUses();
    if (cause === null) return;
    this.watchSurvival(cause);
    this.childFailure.add(
      { what: cause, isEssential: true, isReportedIn: () => false },
      { time: this.now.time },
    );
  }

  /** Records the exit of the process. Returns the unsupported feature that caused it, or null. */
  onExit(code: number, output: FinalOutput = new FinalOutput()): string | null {
    if (code === 0) this.watch?.onSuccess();
    const signal = code > 128 && code <= 128 + SIGRTMAX ? code - 128 : 0;
    if (code === 0 || (signal !== 0 && !isOwnError(signal))) return null;
    return (
      this.childFailure.causeOfDeath({ time: this.now.time }, output, signal === 0, this.watch) ??
      this.uses.causeOfDeath(this.now, output, signal === 0, this.watch)
    );
  }

  private watchSurvival(feature: string, thread?: number): void {
    const { machine, job, program, script } = this.process;
    this.watch ??= new SurvivalWatch(survivalsOf(machine.runState));
    this.watch.onRefusal(`${job.name} ${program} ${script}`, feature, machine.now, thread);
  }

  private get now(): Progress {
    return { time: this.process.machine.now, calls: this.calls };
  }
}
