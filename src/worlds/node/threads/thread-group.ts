import type { PortEnd } from './port-end.ts';

/** A worker thread of a process. */
export interface Thread {
  kill(): void;
  pause(): void;
  resume(): void;
  /** Re-arms its timers after the rate of the machine's clock has changed. */
  retime(): void;
}

/** State that the threads of a process share. */
export class ThreadGroup {
  /** The working directory. */
  cwd: string;
  /** ID of the newest thread. The main thread is 0. */
  lastThread = 0;
  /** The running worker threads. */
  readonly threads = new Set<Thread>();
  /** The ends of each `BroadcastChannel`, keyed by name. */
  readonly channels = new Map<string, Set<PortEnd>>();

  /** Ends the process because it needs the unsupported feature `what`. */
  readonly refuse: (what: string) => void;

  constructor(cwd: string, refuse: (what: string) => void) {
    this.cwd = cwd;
    this.refuse = refuse;
  }
}

/** A thread to be started. */
export interface ThreadToRun {
  readonly id: number;
  readonly name: string;
  readonly group: ThreadGroup;
  /** The thread's end of the channel to its parent, over which it receives its program. */
  readonly port: PortEnd;
  /** `resourceLimits`, in Node's order. */
  readonly limits: Float64Array;
  /** The parent's `process.env`, if it is shared. */
  readonly sharedEnv: object | undefined;
}
