import type { Op, OpEvent } from '../../../histories/op.ts';
import type { NodeId } from '../faults/fault.ts';
import type { Completion } from '../world/client.ts';
import { MILLISECOND, type Nanos } from '../world/nanos.ts';
import { RandomStream } from '../world/random.ts';
import type { Generator, GeneratorContext, Planned, Thread } from './generator.ts';

/** The completion of an operation in `simulateGenerator`. `after` is its latency. */
export interface SimulatedCompletion extends Completion {
  readonly after: Nanos;
}

export interface SimulateOptions {
  /** Number of client threads, not counting the nemesis. Default: 3. */
  readonly concurrency?: number;
  readonly nodes?: readonly NodeId[];
  readonly random?: RandomStream;
  /** Decides each operation's latency and outcome. Default: `ok` after 10 ms. */
  readonly complete?: (op: Planned, context: GeneratorContext) => SimulatedCompletion;
  /** Number of events after which an infinite generator is stopped. Default: 10,000. */
  readonly maxEvents?: number;
}

interface Running {
  readonly op: Planned;
  readonly end: Nanos;
  readonly completion: Completion;
}

const OK_AFTER_10_MS: SimulatedCompletion = { type: 'ok', after: 10 * MILLISECOND };

/**
 * Runs a generator without a system and returns the history, for testing generators. `options.complete`
 * decides the latency and outcome of each operation. Throws if the generator waits and can never continue.
 */
export function simulateGenerator(generator: Generator, options: SimulateOptions = {}): Op[] {
  const { concurrency = 3, nodes = ['n1', 'n2', 'n3'], random = new RandomStream('simulate') } = options;
  const { complete = () => OK_AFTER_10_MS, maxEvents = 10_000 } = options;
  const threads: Thread[] = [...Array.from({ length: concurrency }, (_, i) => i), 'nemesis'];
  const processes = new Map(threads.map((thread) => [thread, thread]));
  const running = new Map<Thread, Running>();
  const events: Op[] = [];
  let time = 0;
  const context = (): GeneratorContext => {
    const free = threads.filter((thread) => !running.has(thread));
    return { time, random, nodes, concurrency, threads, free };
  };
  const record = (op: Planned, event: Pick<OpEvent, 'type' | 'value' | 'error'>): void => {
    const { f, key, node, thread } = op;
    events.push({ index: events.length, time, process: processes.get(thread)!, f, key, node, ...event });
    generator.observe?.(events.at(-1)!, context());
  };
  while (events.length < maxEvents) {
    const step = generator.next(context());
    if (step !== 'done' && 'op' in step) {
      const { op } = step;
      const { after, ...completion } = complete(op, context());
      running.set(op.thread, { op, end: time + after, completion });
      record(op, { type: 'invoke', value: op.value });
      continue;
    }
    const first = earliest(running.values());
    const until = step === 'done' ? undefined : step.pending.until;
    if (first !== undefined && (until === undefined || first.end <= until)) {
      const { op, completion } = first;
      time = first.end;
      running.delete(op.thread);
      record(op, { ...completion, value: completion.value === undefined ? op.value : completion.value });
      const process = processes.get(op.thread)!;
      if (completion.type === 'info' && process !== 'nemesis')
        processes.set(op.thread, process + concurrency);
      continue;
    }
    if (step === 'done') return events;
    if (until === undefined) throw new Error('the generator waits, but no operation is in progress');
    if (until <= time) throw new Error(`the generator waits until ${until} ns, which has passed`);
    time = until;
  }
  return events;
}

/** Returns the operation that ends first. Ties go to the operation that began first. */
function earliest(running: Iterable<Running>): Running | undefined {
  let first: Running | undefined;
  for (const operation of running) if (first === undefined || operation.end < first.end) first = operation;
  return first;
}
