import type { Op } from '../../../histories/op.ts';
import type { NodeId } from '../faults/fault.ts';
import type { Invocation } from '../world/client.ts';
import type { Nanos } from '../world/nanos.ts';
import type { RandomStream } from '../world/random.ts';

/** A source of concurrency: client threads are 0, 1, 2 ...; a thread runs one process after another. */
export type Thread = number | 'nemesis';

/** The state of the test that a generator sees when it is asked for an operation. */
export interface GeneratorContext {
  /** Nanoseconds since the run began. */
  readonly time: Nanos;
  /** Seeded random numbers. Use no other source, or the run will not replay. */
  readonly random: RandomStream;
  /** The nodes that clients connect to. */
  readonly nodes: readonly NodeId[];
  /** Number of client threads in the test; process `p` runs on thread `p % concurrency`. */
  readonly concurrency: number;
  /** The threads this generator may use, busy or not, in order. */
  readonly threads: readonly Thread[];
  /** The subset of `threads` with no operation in progress. */
  readonly free: readonly Thread[];
  /** The kind of operation that a nemesis has requested now. A generator may ignore it. */
  readonly wanted?: 'read' | 'change' | undefined;
}

/** An operation that a generator has assigned to a thread, to be invoked now. */
export interface Planned extends Invocation {
  /** The thread that invokes the operation: a client thread's number, or `nemesis`. */
  readonly thread: Thread;
  /** Overrides the node that the thread is bound to. */
  readonly node?: NodeId | undefined;
  /** Set by Momus if sessions move: whether the operation's session spans the cluster, or ends when its thread changes nodes. */
  readonly sessionScope?: 'cluster' | 'node' | undefined;
}

/** The generator has no operation yet: ask again after the next event, or at `until` if that is earlier. */
export interface Pending {
  readonly until?: Nanos;
}

/** The generator is exhausted. */
export type Done = 'done';

/** The result of `Generator.next`: an operation to invoke now, `pending` to wait, or `'done'`. */
export type Step = { readonly op: Planned } | { readonly pending: Pending } | Done;

/**
 * A source of operations for clients or the nemesis. Unlike Jepsen's generators it is stateful and can be
 * used only once: every operation that `next` returns is invoked.
 */
export interface Generator {
  /** Returns the next operation for a free thread, asks to wait, or reports that it is exhausted. */
  next(context: GeneratorContext): Step;
  /** Receives each event of the history, including the events of other generators. */
  observe?: ((event: Op, context: GeneratorContext) => void) | undefined;
}
