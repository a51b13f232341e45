import type { PortEnd } from './port-end.ts';

/** A thread of a process besides its first. */
export interface Thread {
  kill(): void;
  pause(): void;
  resume(): void;
  /** Sets its timers anew after the machine's clock has changed its rate. */
  retime(): void;
}

/** State that the threads of a process share. */
export class ThreadGroup {
  /** Working folder. */
  cwd: string;
  /** Number of the newest thread; the first thread has 0. */
  lastThread = 0;
  /** Threads that run, without the first. */
  readonly threads = new Set<Thread>();
  /** Ends of each `BroadcastChannel`, by its name. */
  readonly channels = new Map<string, Set<PortEnd>>();

  /** Ends the process, whose program needs what the simulator can't do. */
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
  /** End of the channel to the thread that starts it, which sends it its program. */
  readonly port: PortEnd;
  /** `resourceLimits`, in Node's order. */
  readonly limits: Float64Array;
  /** `process.env` of that thread, if both use the same. */
  readonly sharedEnv: object | undefined;
}
