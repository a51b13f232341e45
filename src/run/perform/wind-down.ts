import { watchCrashLoops, watchRepeatedCrashes } from '../../../checkers/any-run/crashes.ts';
import { isAnswer } from '../../../checkers/any-run/final-state.ts';
import type { EarlyEnd } from '../../../checkers/fail-fast.ts';
import type { Op } from '../../../histories/op.ts';
import { STUCK } from '../../../histories/stuck-events.ts';
import { HEAL } from '../../core/controller/interpreter.ts';
import type { SystemTest } from '../../core/spec/resolve.ts';
import { claimsLinearizability } from '../../core/world/claims-linearizability.ts';
import { type Nanos, SECOND } from '../../core/world/nanos.ts';
import { semanticsOf } from '../../core/world/semantics.ts';
import { isSimulated, type World } from '../../core/world/world.ts';

/** How long a failed run waits for its healthy nodes to become ready, and then for a response. */
const GRACE: Nanos = 10 * SECOND;

/** Whether a test's runs end early once they have certainly failed. */
export function windsDown({ servers, spec }: SystemTest): boolean {
  return servers && isSimulated(spec.world) && !semanticsOf(spec).waitsAfterFailure;
}

/** Returns a function that receives each event, and says whether the event shows a failure after which further faults are wasted. */
export function watchFailure(): (event: Op) => boolean {
  const isRepeatedCrash = watchRepeatedCrashes();
  return (event) => event.f === STUCK || isRepeatedCrash(event);
}

/**
 * Limits the waits of a run that has certainly failed. Its plan ends the faults, and it then makes its final reads, which may show a
 * second violation. It stops at once if crash loops make those reads meaningless.
 */
export class WindDown {
  /** The world, whose healing has a time limit after a crash loop. */
  readonly world: World;
  /** Set if the failure has shortened the workload or the final reads. */
  end: EarlyEnd | undefined;
  private failure: EarlyEnd | undefined;
  private readonly isFailure = watchFailure();
  /** The nodes in a crash loop, and the number of them that the final reads tolerate. */
  private readonly looping = new Set<string | undefined>();
  private readonly tolerated: number;
  private isHealed = false;
  private waitingSince: Nanos | undefined;
  private onCrashLoop = () => {};

  constructor({ workloadOptions }: SystemTest, world: World) {
    // In a weaker system, a write that only the crashed node holds would look lost.
    this.tolerated = claimsLinearizability(workloadOptions.guarantees)
      ? Math.floor((world.nodes.length - 1) / 2)
      : 0;
    const loops = watchCrashLoops();
    this.world = {
      ...world,
      // The history records the crashes that occur during healing only afterwards.
      observe: (listener) =>
        world.observe?.((observation) => {
          const event = {
            ...observation,
            index: 0,
            time: world.now(),
            process: 'nemesis',
            type: 'info',
          } as const;
          if (loops.observe(event) !== null) {
            this.looping.add(observation.node);
            this.onCrashLoop();
          }
          listener(observation);
        }),
      healAll: () => (this.mustStop ? Promise.resolve() : Promise.race([world.healAll(), this.endOfGrace()])),
    };
  }

  get hasFailed(): boolean {
    return this.failure !== undefined;
  }

  get hasCrashLoop(): boolean {
    return this.looping.size > 0;
  }

  /** Receives each event of the history. */
  onEvent(event: Op): 'stop' | undefined {
    const { process, type, f, error, index, time } = event;
    if (this.failure === undefined && this.isFailure(event)) {
      this.failure = { checker: f === STUCK ? 'responsiveness' : 'crashes', event: index, time };
      if (!this.isHealed) this.end = { ...this.failure, hasFinalReads: true };
    }
    let isSilent = false;
    if (process === 'nemesis') this.isHealed ||= f === HEAL;
    else if (!this.isHealed || isAnswer(type, error)) this.waitingSince = undefined;
    else if (type === 'invoke') this.waitingSince ??= time;
    else isSilent = time - (this.waitingSince ?? time) >= GRACE;
    if (this.failure === undefined || !(this.mustStop || isSilent)) return undefined;
    this.end = this.failure;
    return 'stop';
  }

  private get mustStop(): boolean {
    return this.looping.size > this.tolerated || (this.end !== undefined && !this.end.hasFinalReads);
  }

  private endOfGrace(): Promise<void> {
    return new Promise((resolve) => {
      this.onCrashLoop = () => void this.world.after(this.mustStop ? 0 : GRACE, resolve);
      if (this.hasCrashLoop) this.onCrashLoop();
    });
  }
}
