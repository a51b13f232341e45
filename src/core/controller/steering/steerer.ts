import type { Cues } from '../../coverage/coverage.ts';
import { mix } from '../../coverage/feature-hash.ts';
import type { NodeId } from '../../faults/fault.ts';
import type { Generator, GeneratorContext, Step } from '../../generator/generator.ts';
import { MICROSECOND, MILLISECOND, type Nanos } from '../../world/nanos.ts';
import type { RandomStream } from '../../world/random.ts';
import type { Steering } from '../../world/steering.ts';
import type { World } from '../../world/world.ts';
import { LoadedDice } from './loaded-dice.ts';
import { OpenFaults } from './open-faults.ts';

/** Times after a fault in which cues are passed over, of which each run has one. */
const RESTS: readonly Nanos[] = [60 * MILLISECOND, 400 * MILLISECOND];

/** A fault comes from a microsecond to a millisecond after its cue: so often the microsecond may be doubled. */
const MAX_DOUBLINGS = 10;

/** Waits of nemeses that a cue skips at most: one of a user's may wait for ever. */
const MAX_SKIPPED = 50;

interface SteererOptions {
  readonly steering: Steering;
  readonly world: Pick<World, 'now' | 'after'>;
  readonly cues: Cues;
  readonly random: RandomStream;
}

/** The steerer of a run; undefined where none is asked for, or a script says when faults come. */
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
 * Steers nemeses by giving them a clock of their own. It runs faster while all is well, slower while a fault lasts, and at a cue it
 * jumps to the next fault. So each nemesis keeps the order of its faults and repairs, and with that its bounds.
 */
export class Steerer {
  private readonly options: SteererOptions;
  private readonly leaning: { readonly strong: boolean; node: NodeId | undefined };
  private readonly faults = new OpenFaults();
  /** Time of the nemeses, and the true time at which it was that. */
  private time: Nanos;
  private read: Nanos;
  /** Node of the cue at which the next fault is due now. */
  private cued: NodeId | undefined;
  /** Time before which no cue counts. */
  private restUntil: Nanos = 0;
  private readonly rest: Nanos;

  constructor(options: SteererOptions) {
    this.options = options;
    this.leaning = { strong: options.steering.strong, node: undefined };
    this.time = this.read = options.world.now();
    this.rest = options.random.pick(RESTS);
  }

  /** The stream for a nemesis, in place of this one. */
  load({ path, branch }: RandomStream): RandomStream {
    return new LoadedDice(path, branch, this.leaning);
  }

  /** The faults of nemeses, steered. `wake` has the generator asked again. Call `end` when no more are wanted. */
  steer(nemeses: Generator, wake: () => void): Generator {
    if (this.options.steering.cues > 0) this.listen(wake);
    const { observe } = nemeses;
    return {
      next: (context) => this.next(nemeses, context),
      observe: observe && ((event, context) => observe.call(nemeses, event, this.withOwnTime(context))),
    };
  }

  /** Stops listening for cues. */
  end = (): void => {};

  private listen(wake: () => void): void {
    const { steering, world, cues, random } = this.options;
    const salt = random.uint32();
    this.end = cues.listen((kind, node) => {
      if (world.now() < this.restUntil || (mix(salt, kind) >>> 0) / 2 ** 32 >= steering.cues) return;
      this.restUntil = Number.POSITIVE_INFINITY;
      // Never at the very time of the cue: as a script, the fault would come before it.
      world.after(MICROSECOND * 2 ** random.int(MAX_DOUBLINGS + 1), () => {
        this.cued = node;
        wake();
      });
    });
  }

  private next(nemeses: Generator, context: GeneratorContext): Step {
    for (let skipped = 0; ; skipped++) {
      this.leaning.node = this.cued;
      const step = nemeses.next(this.withOwnTime(context));
      this.leaning.node = undefined;
      if (step === 'done') return step;
      if ('op' in step) {
        if (this.faults.note(step.op)) this.beginRest(context.time);
        return step;
      }
      const { until } = step.pending;
      if (until === undefined) return step;
      if (this.cued !== undefined && skipped === MAX_SKIPPED) this.beginRest(context.time);
      if (this.cued === undefined)
        return { pending: { until: context.time + Math.ceil((until - this.time) / this.speed) } };
      this.time = until;
    }
  }

  private beginRest(now: Nanos): void {
    this.cued = undefined;
    this.restUntil = now + this.rest;
  }

  private get speed(): number {
    const { haste, stretch } = this.options.steering;
    return this.faults.any ? 1 / stretch : haste;
  }

  private withOwnTime(context: GeneratorContext): GeneratorContext {
    this.time += Math.ceil((context.time - this.read) * this.speed);
    this.read = context.time;
    return { ...context, time: this.time };
  }
}
