import type { FinalOutput } from '../../servers/unsupported-features.ts';
import type { Description } from '../descriptors/description.ts';
import type { Process } from './kernel.ts';

/** A command that runs on a machine, with callbacks for its output and its exit. */
export interface Job {
  readonly name: string;
  /** Standard input, if the job has any. */
  readonly input?: Description;
  /** Whether the job is a container's init: its first process has PID 1, and all other processes die when it exits. */
  readonly isFirst?: boolean;
  /** The first process, once it has started. */
  process?: Process;
  /** Whether the job has exited or a fault has killed it. */
  isOver?: boolean;
  /** Whether a shutdown was requested. */
  isStopping?: boolean;
  /** Unsupported calls that the job made and may depend on. */
  missed?: Set<string>;
  /** The tail of the output, which may show why the job failed. */
  finalOutput?: FinalOutput;
  onOutput(stream: 'stdout' | 'stderr', text: string): void;
  /** Called when a process of the job starts listening for remote connections. */
  onListening?(): void;
  /** Called when a process of the job writes a line to the test that started it. */
  onLine?(line: string): void;
  /** Called when the job exits, unless a fault killed it. */
  onEnd(code: number): void;
  /** Called when a process of the job other than the first has crashed. `code` is 128 plus the number of the signal. */
  onChildCrash?(code: number): void;
}

/** The signals with which a program ends after its own error: SIGILL, SIGABRT, SIGBUS, SIGFPE and SIGSEGV. */
const CRASH_SIGNALS = [4, 6, 7, 8, 11];

/** Reports the end of a job's child process if its wait status shows a crash. No exit during a shutdown counts. */
export function noteChildEnd(job: Job, status: number): void {
  const signal = status & 0x7f;
  if (CRASH_SIGNALS.includes(signal) && !job.isStopping) job.onChildCrash?.(128 + signal);
}
