import type { NodeId } from '../faults/fault.ts';
import { threadOf } from './context.ts';
import type { Generator, Thread } from './generator.ts';

/**
 * Emits the operations of a generator until one completes with `ok`. An operation that names a node counts
 * only if that node served it.
 */
export function untilOk(generator: Generator): Generator {
  const open = new Map<Thread, NodeId | undefined>();
  let ok = false;
  return {
    next(context) {
      if (ok) return 'done';
      const step = generator.next(context);
      if (step !== 'done' && 'op' in step) open.set(step.op.thread, step.op.node);
      return step;
    },
    observe(event, context) {
      const thread = threadOf(event.process, context.concurrency);
      if (event.type !== 'invoke' && open.has(thread)) {
        const intended = open.get(thread);
        open.delete(thread);
        // A client that falls back to another node reports that node in its completion.
        ok ||= event.type === 'ok' && (intended ?? event.node) === (event.node ?? intended);
      }
      generator.observe?.(event, context);
    },
  };
}
