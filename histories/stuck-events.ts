/** The event for a server that stayed unresponsive without a fault. Its value is a `StuckServer`. */
export const STUCK = 'process/stuck';

/** The event that ends a run whose virtual time has stopped advancing. Its value is a `Livelock`. */
export const LIVELOCK = 'process/livelock';

/** The state of the threads of a node's processes. */
export interface Stacks {
  /** The stack traces, as lines of text. */
  readonly lines: readonly string[];
  /** Set if threads are deadlocked: how many wait for a lock, and the first function of the program that does, if known. */
  readonly deadlock?: { readonly waiters: string; readonly place?: string | undefined } | undefined;
}

export interface StuckServer extends Stacks {
  /** For how long the server was probed, in ns. */
  readonly waited: number;
  /** The result of the last probe. */
  readonly probe: string;
  /** The kind of the fault that was about to restart a node. Absent at the end of the run. */
  readonly before?: string | undefined;
  /** Set if the server was not running at the last probe. */
  readonly isDown?: true;
}

export interface Livelock {
  /** The program that made the most system calls. */
  readonly program: string;
  readonly description: string;
}

/** The event for a system that did not work again after all faults had healed. Its value is an `Unrecovered`. */
export const UNRECOVERED = 'cluster/unrecovered';

export interface Unrecovered {
  /** The kinds of operation that kept failing, such as `write`. */
  readonly operations: readonly string[];
  /** The nodes on which they failed, if other nodes served them. */
  readonly nodes?: readonly string[];
  /** The keys for which they failed, if only some keys were stuck. For operations without a key, `values` lists their arguments. */
  readonly keys?: readonly unknown[];
  readonly values?: readonly unknown[];
  /** Set if the operations succeeded, but new messages were not delivered, or reads differed between replicas after new updates. */
  readonly lag?: 'delivery' | 'replication';
  /** The nodes that had crashed permanently. */
  readonly gone?: readonly string[];
  /** The number of failed attempts, and the time that they span, in ns. */
  readonly attempts: number;
  readonly waited: number;
  /** Their most common error. */
  readonly error: string;
  /** The index of the event at which such an operation last succeeded. */
  readonly lastSuccess?: number | undefined;
  /** For a livelock: the servers' work per second, as a multiple of their work under load. */
  readonly load?: number;
  /** The lines that the servers logged most often, each with its node and its count. */
  readonly lines: readonly string[];
}

/** The event that precedes the operations of the recovery check, if they show a violation. Its value is a `Continued`. */
export const CONTINUED = 'workload/continued';

export interface Continued {
  /** Whether these operations end with a further, successful round of final reads. */
  readonly hasFinalReads: boolean;
}

/** The `step` of a node that never passed `caughtUp` at the end of a run. */
export const CATCH_UP = 'catch up';

/** The event for a membership change, a procedure or a catch-up that did not finish after all faults had healed. Its value is a `StuckChange`. */
export const STUCK_CHANGE = 'members/stuck';

export interface StuckChange extends Pick<Unrecovered, 'waited' | 'load' | 'lines'> {
  /** The name of the procedure. Absent for a membership change. */
  readonly procedure?: string;
  /** The step that did not succeed. A membership change has `leave`, `join`, `afterStart` and `ready`. */
  readonly step: string;
  /** The last refusal or error of that step. */
  readonly response: string;
}

/** A membership change or a procedure for which healing waits. */
export interface PendingChange extends Pick<StuckChange, 'procedure' | 'step' | 'response'> {
  readonly node: string;
  /** The number of changes that the run has completed. */
  readonly completed: number;
  /** Whether it has taken much longer than a change in a healthy cluster. */
  readonly isLate: boolean;
  /** Why a correct system may be unable to complete it. */
  readonly excuse?: string | undefined;
}

/** The event for a write that no final read had returned, and that a later read on this node did. Its value is a `LateWrite`. */
export const LATE_WRITE = 'cluster/late-write';

export interface LateWrite {
  readonly key?: unknown;
  readonly value: unknown;
  /** The event index of each node's last final read of the key. */
  readonly finalReads: readonly number[];
}
