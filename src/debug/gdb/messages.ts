import type { Nanos } from '../../core/world/nanos.ts';
import type { Goroutine } from '../../worlds/traced/debug/go/goroutines.ts';

/** Selects traced processes. An absent field matches all. */
export interface Selection {
  readonly node?: string | undefined;
  /** A program name, the name of a server, or a virtual PID. */
  readonly process?: string | undefined;
}

/** A traced process, as users identify it. */
export interface ProcessName {
  readonly node: string;
  readonly program: string;
  readonly id: number;
}

/** The task of `dump-cores.ts`. */
export interface CoreTask extends Selection {
  /** Null if the servers fail to start. Then the first crash of each program is dumped. */
  readonly at: Nanos | null;
  /** An absolute path. */
  readonly folder: string;
  /** Whether to unwind goroutines, which gdb cannot do in a core file. */
  readonly stacks: boolean;
}

/** A core file that was written. */
export interface Core extends ProcessName {
  readonly file: string;
  readonly executable: string;
  readonly at: Nanos;
  /** How the process was about to fail, such as `killed by SIGSEGV`. */
  readonly death?: string | undefined;
  readonly goroutines: readonly Goroutine[] | null;
}

export type CoreMessage =
  | { readonly core: Core }
  /** The run has reached the moment, with these live processes. */
  | { readonly running: readonly ProcessName[] }
  | { readonly error: string };

/** Formats a process, for example `n1 redis-server (PID 101)`. */
export function processText({ node, program, id }: ProcessName): string {
  return `${node} ${program} (PID ${id})`;
}

/** The task of `serve-gdb.ts`. */
export interface GdbTask extends Selection {
  readonly port: number;
  /** The time of the violation, at which gdb stops as well. */
  readonly violation: Nanos | undefined;
}

export type GdbMessage =
  /** The gdb server is listening. The run waits for gdb after the parent has replied to this message. */
  | { readonly port: number; readonly at: Nanos; readonly process: ProcessName; readonly executable: string }
  /** The run has reached the moment, with these live processes. */
  | { readonly running: readonly ProcessName[] }
  | { readonly ambiguous: readonly ProcessName[] }
  | { readonly error: string };
