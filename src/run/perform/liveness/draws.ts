import type { NodeId } from '../../../core/faults/fault.ts';
import type {
  Generator,
  GeneratorContext,
  Planned,
  Step,
  Thread,
} from '../../../core/generator/generator.ts';
import type { TestSpec } from '../../../core/spec/test-spec.ts';
import type { Completion } from '../../../core/world/client.ts';
import type { Nanos } from '../../../core/world/nanos.ts';
import { randomOf } from '../../../core/world/random.ts';

/** The number of operations that are drawn in search of one kind. */
export const MAX_DRAWS = 2_000;

/** Takes operations from a workload's generator without a controller. The generator's time passes only when it waits. */
export class Draws {
  /** Whether the generator is exhausted. */
  hasEnded = false;
  private readonly generator: Generator;
  private context: GeneratorContext;

  constructor(generator: Generator, { seed, concurrency }: TestSpec, nodes: readonly NodeId[], time: Nanos) {
    const threads = Array.from({ length: concurrency }, (_, thread) => thread);
    const random = randomOf(seed).fork('recovery');
    this.generator = generator;
    this.context = { time, random, nodes, concurrency, threads, free: threads };
  }

  get time(): Nanos {
    return this.context.time;
  }

  /** Makes a new generator skip the keys and values that a run has used, since a server may reject duplicates. */
  skipPast(invocations: number): void {
    this.draw(() => false, 2 * invocations + 20);
  }

  /** Draws an operation, and ends it with `outcome` at once, so that the generator does not build on it. */
  draw(
    isWanted: (op: Planned) => boolean,
    maxDraws: number,
    outcome: 'fail' | 'info' = 'info',
  ): Planned | undefined {
    const op = this.begin(isWanted, maxDraws);
    if (op !== undefined) this.complete(op, { type: outcome });
    return op;
  }

  /** Invokes the next wanted operation, of `thread` if it is given. The generator sees the operations before it fail. */
  begin(isWanted: (op: Planned) => boolean, maxDraws: number, thread?: Thread): Planned | undefined {
    this.context = { ...this.context, free: thread === undefined ? this.context.threads : [thread] };
    for (let i = 0; i < maxDraws; i++) {
      const step: Step = this.generator.next(this.context);
      this.hasEnded = step === 'done';
      if (step === 'done') break;
      if ('pending' in step) {
        this.context = { ...this.context, time: step.pending.until ?? this.context.time };
        continue;
      }
      const { op } = step;
      const isChosen = isWanted(op);
      this.observe(op, { type: 'invoke' });
      if (isChosen) return op;
      this.complete(op, { type: 'fail' });
    }
    return undefined;
  }

  complete(op: Planned, completion: Completion): void {
    this.observe(op, completion);
  }

  private observe(
    { f, key, value, thread, node }: Planned,
    event: Omit<Completion, 'type'> & { readonly type: Completion['type'] | 'invoke' },
  ): void {
    const { type, error } = event;
    const result = event.value === undefined ? value : event.value;
    this.generator.observe?.(
      {
        index: 0,
        time: this.time,
        process: thread,
        f,
        key,
        node: event.node ?? node,
        type,
        value: result,
        error,
      },
      this.context,
    );
  }
}
