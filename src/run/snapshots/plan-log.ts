import type { Op } from '../../../histories/op.ts';
import { generatorOf, type TestPlan } from '../../core/controller/run-test.ts';
import type { Cues } from '../../core/coverage/coverage.ts';
import type { NodeId } from '../../core/faults/fault.ts';
import type { Generator, GeneratorContext, Step } from '../../core/generator/generator.ts';
import type { SystemTest } from '../../core/spec/resolve.ts';
import type { RandomStream } from '../../core/world/random.ts';
import type { World } from '../../core/world/world.ts';
import type { Liveness } from '../perform/liveness/liveness.ts';
import { planFor } from '../perform/test-plan.ts';

/** One call of the generator that drives a run: either `next` with its result, or `observe`. Plain data. */
export interface PlanCall {
  readonly context: Omit<GeneratorContext, 'random'>;
  readonly primaries: readonly NodeId[];
  readonly step?: string;
  readonly event?: Op;
}

/** A plan and its generator, which is undefined until the run first needs it. */
export interface RunningPlan {
  readonly plan: TestPlan;
  generator: Generator | undefined;
}

/**
 * Builds a test's plan and replays another run's logged calls on it. The world sees a plan only through its steps, so two
 * runs are identical as long as their steps are. `agreed` is the number of calls before the first differing step.
 */
export function replayPlan(
  resolved: SystemTest,
  random: RandomStream,
  calls: readonly PlanCall[],
  world: World,
  cues?: Cues,
  liveness?: Liveness,
): RunningPlan & { readonly agreed: number } {
  let replayedState: { readonly time: number; readonly primaries: readonly NodeId[] } | null = {
    time: 0,
    primaries: [],
  };
  const now = () => replayedState?.time ?? world.now();
  const primaries = () => replayedState?.primaries ?? world.primaries();
  const plan = planFor(resolved, { ...world, now, primaries }, random, cues, liveness);
  // No `wake` callback is needed: only steered plans use it, and their calls are never logged.
  const generator = calls.length === 0 ? undefined : generatorOf(plan, () => {});
  const firstMismatch = calls.findIndex((call) => {
    replayedState = { time: call.context.time, primaries: call.primaries };
    const context = { ...call.context, random: plan.random };
    if (call.event === undefined) return textOf(generator!.next(context)) !== call.step;
    generator!.observe?.(call.event, context);
    return false;
  });
  replayedState = null;
  return { plan, generator, agreed: firstMismatch < 0 ? calls.length : firstMismatch };
}

/** Wraps a run's plan to log its calls, and to allow replacing the plan when a snapshot is resumed. */
export class PlanLog {
  readonly calls: PlanCall[] = [];
  current: RunningPlan;
  private readonly isLogging: boolean;

  constructor(plan: TestPlan, isLogging: boolean) {
    this.current = { plan, generator: undefined };
    this.isLogging = isLogging;
  }

  /** The generator for the interpreter. */
  generator(wake: () => void): Generator {
    this.current.generator = generatorOf(this.current.plan, wake);
    return {
      next: ({ random: _, ...context }) => {
        const { plan, generator } = this.current;
        const step = generator!.next({ ...context, random: plan.random });
        if (this.isLogging)
          this.calls.push({ context, primaries: plan.world.primaries(), step: textOf(step) });
        return step;
      },
      observe: (event, { random: _, ...context }) => {
        const { plan, generator } = this.current;
        generator!.observe?.(event, { ...context, random: plan.random });
        if (this.isLogging) this.calls.push({ context, primaries: plan.world.primaries(), event });
      },
    };
  }
}

function textOf(step: Step): string {
  if (step === 'done') return step;
  if ('pending' in step) return `until ${step.pending.until}`;
  return JSON.stringify(step.op, (_, value) => (typeof value === 'bigint' ? `${value}n` : value));
}
