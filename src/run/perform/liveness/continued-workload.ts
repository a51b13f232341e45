import type { Op } from '../../../../histories/op.ts';
import { Interpreter } from '../../../core/controller/interpreter.ts';
import type { NodeId } from '../../../core/faults/fault.ts';
import type { Generator, GeneratorContext, Planned } from '../../../core/generator/generator.ts';
import { onClients } from '../../../core/generator/threads.ts';
import type { SystemTest } from '../../../core/spec/resolve.ts';
import type { Client, Completion } from '../../../core/world/client.ts';
import { MINUTE, type Nanos } from '../../../core/world/nanos.ts';
import type { RunState } from './run-state.ts';

/** Each attempt has its own timeout, so an operation needs none. */
const NO_TIMEOUT: Nanos = 24 * 60 * MINUTE;

/** Plays a generator outside the run's history. `perform` receives each operation with the node that it is meant for. */
export function playAside(
  { world, test, recoveryRandom }: RunState,
  generator: Generator,
  perform: (op: Planned, node: NodeId) => Promise<Completion>,
): Promise<void> {
  return new Promise((resolve, reject) => {
    // The interpreter would record an error of `perform` as the outcome of the operation.
    const abort = (error: unknown): Promise<never> => {
      interpreter.close();
      reject(error);
      return new Promise(() => {});
    };
    const client = (target: NodeId = ''): Client => ({
      open: async (node) => void (target = node),
      invoke: (op) => perform(op as Planned, target).catch(abort),
      close: async () => {},
    });
    // The run's own interpreter keeps recording the world's events.
    const { observe, sites, ...unobserved } = world;
    const interpreter = new Interpreter({
      world: { ...unobserved, client: () => client() },
      concurrency: test.spec.concurrency,
      timeout: NO_TIMEOUT,
      random: recoveryRandom,
    });
    interpreter.play(onClients(generator)).then(resolve, reject);
  });
}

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
