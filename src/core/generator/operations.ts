import type { Key } from '../../../histories/op.ts';
import type { NodeId } from '../faults/fault.ts';
import type { Generator, GeneratorContext, Planned, Step, Thread } from './generator.ts';
import { WAIT } from './step.ts';

/** An operation that has no thread yet. */
export interface Draft {
  readonly f: string;
  readonly value: unknown;
  readonly key?: Key | undefined;
  /** The node that must serve the operation. Default: the node that the thread is bound to. */
  readonly node?: NodeId | undefined;
}

/**
 * Emits operations forever, calling `make` for each with a randomly chosen free thread: `operations(({ random
 * }) => ({ f: 'write', value: random.int(5) }))`.
 */
export function operations(make: (context: GeneratorContext, thread: Thread) => Draft): Generator {
  return {
    next(context) {
      const thread = drawFree(context);
      return thread === null ? WAIT : plan(make(context, thread), thread);
    },
  };
}

/** Emits the same operation forever: `repeat({ f: 'read', value: null })`. */
export function repeat(draft: Draft): Generator {
  return operations(() => draft);
}

/** Emits one operation, on a randomly chosen free thread. */
export function once(draft: Draft): Generator {
  let emitted = false;
  return {
    next(context) {
      if (emitted) return 'done';
      const thread = drawFree(context);
      if (thread === null) return WAIT;
      emitted = true;
      return plan(draft, thread);
    },
  };
}

/** Picks a free thread at random, so that all threads do about the same amount of work. */
function drawFree({ free, random }: GeneratorContext): Thread | null {
  if (free.length < 2) return free[0] ?? null;
  return random.pick(free);
}

function plan(draft: Draft, thread: Thread): Step {
  const op: Planned = { f: draft.f, value: draft.value, key: draft.key, node: draft.node, thread };
  return { op };
}
