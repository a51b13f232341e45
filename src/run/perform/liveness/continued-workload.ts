import type { Op } from '../../../../histories/op.ts';
import type { Generator, GeneratorContext } from '../../../core/generator/generator.ts';
import type { SystemTest } from '../../../core/spec/resolve.ts';
import { Draws } from './draws.ts';
import type { RunState } from './run-state.ts';

/**
 * Returns the generator of a run's clients, and lets the recovery check continue it. After a script, the check continues a new
 * generator of the workload that has observed the script's events.
 */
export function continuedLater(
  { spec, workload, workloadOptions }: SystemTest,
  scripted: Generator | undefined,
  state: RunState | undefined,
): Generator {
  const generator = scripted ?? workload.generator(workloadOptions);
  if (state === undefined) return generator;
  const drawsOf = (source: Generator) => new Draws(source, spec, workloadOptions.nodes, state.world.now());
  if (scripted === undefined) {
    state.continueWorkload = () => drawsOf(generator);
    return generator;
  }
  const events: [Op, GeneratorContext][] = [];
  state.continueWorkload = () => {
    let source = workload.generator(workloadOptions);
    try {
      for (const [event, context] of events) source.observe?.(event, context);
    } catch {
      // This generator expects only the events of its own operations.
      source = workload.generator(workloadOptions);
    }
    const draws = drawsOf(source);
    draws.skipPast(state.baseline.invocations);
    return draws;
  };
  return {
    next: (context) => scripted.next(context),
    observe(event, context) {
      if (state.test.mustRecover) events.push([event, context]);
      scripted.observe?.(event, context);
    },
  };
}
