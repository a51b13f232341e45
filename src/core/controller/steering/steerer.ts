import type { Cues } from '../../coverage/coverage.ts';
import { mix } from '../../coverage/feature-hash.ts';
import type { NodeId } from '../../faults/fault.ts';
import type { Generator, GeneratorContext, Step } from '../../generator/generator.ts';
import { MICROSECOND, MILLISECOND, type Nanos } from '../../world/nanos.ts';
import type { RandomStream } from '../../world/random.ts';
import type { Steering } from '../../world/steering.ts';
import type { World } from '../../world/world.ts';
import { BiasedRandom } from './biased-random.ts';
import { OpenFaults } from './open-faults.ts';

/** Cues are ignored for a cooldown period after each fault. Each run picks one of these lengths. */
const COOLDOWNS: readonly Nanos[] = [60 * MILLISECOND, 400 * MILLISECOND];

/** A fault follows its cue after 2^k microseconds, for a random k from 0 to this value: 1 µs to about 1 ms. */
const MAX_DOUBLINGS = 10;

/** Maximum number of nemesis waits that one cue skips, since a user's nemesis may wait forever. */
const MAX_SKIPPED = 50;

interface SteererOptions {
  readonly steering: Steering;
  readonly world: Pick<World, 'now' | 'after'>;
  readonly cues: Cues;
  readonly random: RandomStream;
}

/** Returns the steerer of a run, or undefined if the run is not steered or its faults are scripted. */
export function steererOf(
  { steering, script }: { readonly steering?: Steering | undefined; readonly script?: object | undefined },
  world: SteererOptions['world'],
  cues: Cues | undefined,
  random: RandomStream,
): Steerer | undefined {
  if (steering === undefined || script !== undefined || cues === undefined) return undefined;
  return new Steerer({ steering, world, cues, random: random.fork('steering') });
}

/**
 * Adjusts the timing of faults in a guided search by giving the nemeses a scaled clock:
 *
 * - While no fault is active, the clock runs `haste` times faster, so faults are more frequent.
 * - While a fault is active, it runs `stretch` times slower, so faults last longer.
 * - At a cue (an unusual event on a node), it jumps ahead to the next fault, which is biased towards that node.
 *
 * For example, a nemesis waits 10 s, kills a node and restarts it 1 s later. With `haste` 5 and `stretch` 3, the kill
 * comes after 2 s, or earlier at a cue, and the restart 3 s after the kill. The order of faults and repairs does not
 * change, so each nemesis keeps its limits, such as killing only a minority.
 */
export class Steerer {
  private readonly options: SteererOptions;
  private readonly bias: { readonly strong: boolean; node: NodeId | undefined };
  private readonly faults = new OpenFaults();
  /** The scaled clock that the nemeses see. */
  private time: Nanos;
  /** World time at which `time` was last updated. */
  private updatedAt: Nanos;
  /** The node of the pending cue, if any. While it is set, the next fault is due immediately. */
  private cuedNode: NodeId | undefined;
  /** World time until which cues are ignored. */
  private cooldownUntil: Nanos = 0;
  private readonly cooldown: Nanos;

  constructor(options: SteererOptions) {
    this.options = options;
    this.bias = { strong: options.steering.strong, node: undefined };
    this.time = this.updatedAt = options.world.now();
    this.cooldown = options.random.pick(COOLDOWNS);
  }

  /** Returns a biased replacement for a nemesis's random stream. */
  load({ path, branch }: RandomStream): RandomStream {
    return new BiasedRandom(path, branch, this.bias);
  }

  /** Wraps the nemeses' generator. `wake` makes the interpreter poll it again. Call `end` to stop steering. */
  steer(nemeses: Generator, wake: () => void): Generator {
    if (this.options.steering.cues > 0) this.listen(wake);
    const { observe } = nemeses;
    return {
      next: (context) => this.next(nemeses, context),
      observe: observe && ((event, context) => observe.call(nemeses, event, this.withScaledTime(context))),
    };
  }

  /** Stops listening for cues. */
  end = (): void => {};

  private listen(wake: () => void): void {
    const { steering, world, cues, random } = this.options;
    const salt = random.uint32();
    this.end = cues.listen((kind, node) => {
      // Each run reacts to a random share (`steering.cues`) of the event kinds.
      if (world.now() < this.cooldownUntil || (mix(salt, kind) >>> 0) / 2 ** 32 >= steering.cues) return;
      this.cooldownUntil = Number.POSITIVE_INFINITY;
      // Always delay: when the run is replayed as a script, a fault at the time of the cue would precede the cue.
      world.after(MICROSECOND * 2 ** random.int(MAX_DOUBLINGS + 1), () => {
        this.cuedNode = node;
        wake();
      });
    });
  }

  private next(nemeses: Generator, context: GeneratorContext): Step {
    for (let skipped = 0; ; skipped++) {
      this.bias.node = this.cuedNode;
      const step = nemeses.next(this.withScaledTime(context));
      this.bias.node = undefined;
      if (step === 'done') return step;
      if ('op' in step) {
        if (this.faults.note(step.op)) this.beginCooldown(context.time);
        return step;
      }
      const { until } = step.pending;
      if (until === undefined) return step;
      if (this.cuedNode !== undefined && skipped === MAX_SKIPPED) this.beginCooldown(context.time);
      if (this.cuedNode === undefined)
        return { pending: { until: context.time + Math.ceil((until - this.time) / this.speed) } };
      this.time = until;
    }
  }

  private beginCooldown(now: Nanos): void {
    this.cuedNode = undefined;
    this.cooldownUntil = now + this.cooldown;
  }

  private get speed(): number {
    const { haste, stretch } = this.options.steering;
    return this.faults.any ? 1 / stretch : haste;
  }

  private withScaledTime(context: GeneratorContext): GeneratorContext {
    this.time += Math.ceil((context.time - this.updatedAt) * this.speed);
    this.updatedAt = context.time;
    return { ...context, time: this.time };
  }
}
