import { ROUTINE_PROBES } from '../../../../histories/recorded-texts.ts';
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
  /** Whether the test waits for the job's exit. */
  readonly isCommand?: boolean | undefined;
  /** Set for a command or a client that only operates the servers, so that its code is left out of the coverage. */
  readonly isTool?: boolean;
  /** A script that each Node.js process of the job loads first. */
  readonly preload?: string | undefined;
  /** The first process, once it has started. */
  process?: Process;
  /** Whether the job has exited or a fault has killed it. */
  isOver?: boolean;
  /** Whether a shutdown was requested. */
  isStopping?: boolean;
  /** Unsupported calls that the job made and may depend on. */
  missed?: Set<string>;
  /** All calls and features that Momus has refused the job, including those that most programs can do without. */
  refused?: Set<string>;
  /** Called for each of those refusals, except for routine probes. */
  onRefusal?(what: string): void;
  /** The tail of the output, which may show why the job failed. */
  finalOutput?: FinalOutput;
  /** The latest death of one of its processes by a crash signal, with the top frames. */
  lastCrash?: { readonly signal: number; readonly frames: readonly string[] };
  /** `exact` is the same output as `text`, but keeps invalid bytes (see `Utf8Decoder`). */
  onOutput(stream: 'stdout' | 'stderr', text: string, exact?: string): void;
  /** Called when a process of the job opens a file of the real machine or of an image for reading. */
  onOpen?(path: string): void;
  /** Called when a process of the job starts listening for remote connections. */
  onListening?(): void;
  /** Called when a process of the job writes a line to the test that started it. */
  onLine?(line: string): void;
  /** Called when the job exits, unless a fault killed it. */
  onEnd(code: number): void;
  /** Called when a crash signal has ended a process of the job other than the first. */
  onChildCrash?(death: ChildDeath): void;
}

/** The refused calls that the error for a failed start lists. */
export function refusedTo({ refused = new Set() }: Job): string[] {
  return [...refused].filter((call) => !ROUTINE_PROBES.includes(call));
}

/** The top frames of the crash behind an exit code. A wrapper such as a shell exits with the code of its crashed child. */
export function crashFramesOf({ lastCrash }: Job, code: number): readonly string[] | undefined {
  return lastCrash?.signal === code - 128 ? lastCrash.frames : undefined;
}

/** The death of a child process by one of `CRASH_SIGNALS`. */
export interface ChildDeath {
  readonly signal: number;
  readonly frames?: readonly string[] | undefined;
  /** Whether its parent, or an earlier ancestor, sent the signal. */
  readonly isSignalledByParent: boolean;
  /** The unsupported feature that caused the death, or null. */
  readonly unsupported: string | null;
}
