import type { Op } from '../../../../histories/op.ts';
import type { Generator, GeneratorContext } from '../../../core/generator/generator.ts';
import type { SystemTest } from '../../../core/spec/resolve.ts';
import type { RunState } from './run-state.ts';

/**
 * Returns the generator of a run's clients, and lets the recovery check continue it. After a script, the check continues a new
 * generator of the workload that has observed the script's events.
 */
export function continuedLater(
  { workload, workloadOptions }: SystemTest,
  scripted: Generator | undefined,
  state: RunState | undefined,
): Generator {
  const generator = scripted ?? workload.generator(workloadOptions);
  if (state === undefined) return generator;
  state.continueWorkload = () => generator;
  if (scripted === undefined) return generator;
  const events: [Op, GeneratorContext][] = [];
  state.continueWorkload = () => {
    let source = workload.generator(workloadOptions);
    try {
      for (const [event, context] of events) source.observe?.(event, context);
    } catch {
      // This generator expects only the events of its own operations.
      source = workload.generator(workloadOptions);
    }
    const continued = skipping(2 * state.baseline.invocations + 20, source);
    state.continueWorkload = () => continued;
    return continued;
  };
  return {
    next: (context) => scripted.next(context),
    observe(event, context) {
      if (state.test.mustRecover) events.push([event, context]);
      scripted.observe?.(event, context);
    },
  };
}

/** Lets the first `count` operations fail without sending them, since a server may reject the keys and values that a script has used. */
function skipping(count: number, generator: Generator): Generator {
  let left = count;
  return {
    next(context) {
      for (; ; left--) {
        const step = generator.next(context);
        if (left === 0 || step === 'done' || 'pending' in step) return step;
        const { thread: process, f, key, value } = step.op;
        for (const type of ['invoke', 'fail'] as const)
          generator.observe?.({ index: 0, time: context.time, process, type, f, key, value }, context);
      }
    },
    observe: generator.observe?.bind(generator),
  };
}
