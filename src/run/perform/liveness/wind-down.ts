import { watchCrashLoops, watchRepeatedCrashes } from '../../../../checkers/any-run/crashes.ts';
import type { EarlyEnd } from '../../../../checkers/fail-fast.ts';
import type { Op } from '../../../../histories/op.ts';
import { isAnswer } from '../../../../histories/rejections.ts';
import { STUCK, STUCK_CHANGE } from '../../../../histories/stuck-events.ts';
import type { SystemTest } from '../../../core/spec/resolve.ts';
import { claimsLinearizability } from '../../../core/world/claims-linearizability.ts';
import { type Nanos, SECOND } from '../../../core/world/nanos.ts';
import { PROGRAM_OUTPUT } from '../../../core/world/program-lines.ts';
import { toleratesLoss } from '../../../core/world/topology.ts';
import { isSimulated, type Observation } from '../../../core/world/world.ts';
import type { UnjudgedRun } from '../../judging/judge.ts';
import type { Monitor } from '../monitor.ts';
import type { RunState } from './run-state.ts';

/** How long a failed run waits for its healthy nodes to become ready, and then for a response. */
const GRACE: Nanos = 10 * SECOND;

/** Whether a test's runs end early once they have certainly failed. */
export function windsDown({ servers, spec }: SystemTest): boolean {
  return servers && isSimulated(spec.world);
}

/** Returns a function that receives each event, and says whether the event shows a failure after which further faults are wasted. */
export function watchFailure(): (event: Op) => boolean {
  const isRepeatedCrash = watchRepeatedCrashes();
  return (event) => isStuckEvent(event.f) || isRepeatedCrash(event);
}

function isStuckEvent(f: string): boolean {
  return f === STUCK || f === STUCK_CHANGE;
}

/**
 * Limits the waits of a run that has certainly failed. Its plan ends the faults, and it then makes its final reads, which may show a
 * second violation. It stops at once if crash loops make those reads meaningless.
 */
export class WindDown implements Monitor {
  private readonly state: RunState;
  /** Set if the failure has shortened the workload or the final reads. */
  private end: EarlyEnd | undefined;
  private failure: EarlyEnd | undefined;
  private readonly isFailure = watchFailure();
  private readonly loops = watchCrashLoops();

  private waitingSince: Nanos | undefined;
  private onCrashLoop = () => {};

  constructor(state: RunState) {
    this.state = state;
  }

  onObservation(observation: Observation): void {
    if (observation.f === PROGRAM_OUTPUT || this.loops.observe(this.state.eventOf(observation)) === null)
      return;
    this.state.crashLoops.add(observation.node);
    this.onCrashLoop();
  }

  /** After a crash loop, healing has a time limit. */
  aroundHealing(heal: () => Promise<unknown>): Promise<unknown> {
    return this.mustStop ? Promise.resolve() : Promise.race([heal(), this.endOfGrace()]);
  }

  onEvent(event: Op): 'stop' | undefined {
    const { process, type, f, index, time } = event;
    const { state } = this;
    if (this.failure === undefined && this.isFailure(event)) {
      this.failure = { checker: isStuckEvent(f) ? 'responsiveness' : 'crashes', event: index, time };
      state.hasFailed = true;
      if (!state.haveFaultsEnded) this.end = { ...this.failure, hasFinalReads: true };
    }
    let isSilent = false;
    if (process !== 'nemesis') {
      if (!state.haveFaultsEnded || isAnswer(event)) this.waitingSince = undefined;
      else if (type === 'invoke') this.waitingSince ??= time;
      else isSilent = time - (this.waitingSince ?? time) >= GRACE;
    }
    if (this.failure === undefined || !(this.mustStop || isSilent)) return undefined;
    this.end = this.failure;
    return 'stop';
  }

  results(): Partial<UnjudgedRun> {
    return { endedBy: this.end };
  }

  private get mustStop(): boolean {
    const { crashLoops, test } = this.state;
    // In a weaker system, a write that only the crashed node holds would look lost.
    const isTolerated =
      crashLoops.size === 0 ||
      (claimsLinearizability(test.workloadOptions.guarantees) && toleratesLoss(test.topology, crashLoops));
    return !isTolerated || (this.end !== undefined && !this.end.hasFinalReads);
  }

  private endOfGrace(): Promise<void> {
    return new Promise((resolve) => {
      this.onCrashLoop = () => void this.state.world.after(this.mustStop ? 0 : GRACE, resolve);
      if (this.state.crashLoops.size > 0) this.onCrashLoop();
    });
  }
}
