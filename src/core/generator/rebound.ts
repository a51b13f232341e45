import type { Generator, GeneratorContext, Planned, Thread } from './generator.ts';
import { WAIT } from './step.ts';

/**
 * Adapts a script's operations to the results of the current run, such as offsets and tokens. These results differ from the recorded
 * ones once a fault or an operation is removed. If they are equal, every operation must remain unchanged.
 */
export interface Rebinding extends Pick<Generator, 'observe'> {
  /** Returns an operation that the thread must perform before `op`, if any. */
  prepare?(op: Planned, context: GeneratorContext): Planned | undefined;
  /** Returns `op` with the current run's values, or undefined to skip it. */
  rebind(op: Planned): Planned | undefined;
}

/** Emits the operations of a script as `rebinding` adapts them. */
export function rebound(script: Generator, rebinding: Rebinding): Generator {
  /** The operations that wait for the completion of their preparation. */
  const postponed = new Map<Thread, Planned>();
  return {
    next(context) {
      for (;;) {
        const thread = context.free.find((free) => postponed.has(free));
        const step = thread === undefined ? script.next(context) : { op: postponed.get(thread)! };
        if (step === 'done') return postponed.size > 0 ? WAIT : step;
        if ('pending' in step) return step;
        const isPrepared = postponed.delete(step.op.thread);
        const preparation = isPrepared ? undefined : rebinding.prepare?.(step.op, context);
        if (preparation !== undefined) postponed.set(step.op.thread, step.op);
        const op = preparation ?? rebinding.rebind(step.op);
        if (op !== undefined) return { op };
      }
    },
    observe(event, context) {
      script.observe?.(event, context);
      rebinding.observe?.(event, context);
    },
  };
}
