import type { Op } from '../../../histories/op.ts';
import type { NodeId } from '../faults/fault.ts';
import type { Invocation } from '../world/client.ts';
import type { Nanos } from '../world/nanos.ts';
import type { RandomStream } from '../world/random.ts';

/** A source of concurrency: client threads are 0, 1, 2 ...; a thread runs one process after another. */
export type Thread = number | 'nemesis';

/** State of the test that a generator sees when it is asked for an operation. */
export interface GeneratorContext {
  readonly time: Nanos;
  readonly random: RandomStream;
  readonly nodes: readonly NodeId[];
  /** Client threads of the whole test; process `p` runs on thread `p % concurrency`. */
  readonly concurrency: number;
  /** The threads this generator may use, busy or not, in order. */
  readonly threads: readonly Thread[];
  /** Threads among them that have no operation open. */
  readonly free: readonly Thread[];
}

/** An operation that is to begin now. */
export interface Planned extends Invocation {
  readonly thread: Thread;
  /** Overrides the node that the thread is bound to. */
  readonly node?: NodeId | undefined;
}

/** Answer of a generator that has no operation now: ask again after the next event, or at `until` if that comes first. */
export interface Pending {
  readonly until?: Nanos;
}

/** Answer of a generator that has no more operations. */
export type Done = 'done';

export type Step = { readonly op: Planned } | { readonly pending: Pending } | Done;

/**
 * A source of operations, pulled by the controller. A generator has state and is used up: every operation that `next`
 * returns is performed. `observe` receives each event of the history, of its own operations and all others.
 */
export interface Generator {
  next(context: GeneratorContext): Step;
  observe?: ((event: Op, context: GeneratorContext) => void) | undefined;
}
