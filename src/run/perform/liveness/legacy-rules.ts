import { MAX_OUTAGE } from '../../../../checkers/any-run/final-state.ts';
import { LegacyOutageExcuses } from '../../../../checkers/any-run/legacy-outage-excuses.ts';
import { OutageExcuses } from '../../../../checkers/any-run/outage-excuses.ts';
import type { Nanos } from '../../../core/world/nanos.ts';
import type { Semantics } from '../../../core/world/semantics.ts';
import { MemberWatch } from './member-watch.ts';
import { MAX_PAUSE, RecoveryBound, type Wait } from './recovery-bound.ts';
import { type Silence, StuckWatch } from './stuck-watch.ts';

/** The classes that decide whether a system is stuck. */
export interface LivenessRules {
  readonly OutageExcuses: typeof OutageExcuses;
  readonly RecoveryBound: typeof RecoveryBound;
  readonly StuckWatch: typeof StuckWatch;
  readonly MemberWatch?: typeof MemberWatch;
}

/** Selects the current rules, or those of release 0.7.0 (`Semantics.untestedExcuses`). */
export function rulesFor({ untestedExcuses }: Semantics): LivenessRules {
  if (!untestedExcuses) return { OutageExcuses, RecoveryBound, StuckWatch, MemberWatch };
  return {
    OutageExcuses: LegacyOutageExcuses,
    RecoveryBound: FixedBound,
    StuckWatch: UndisturbedWatch,
  };
}

class FixedBound extends RecoveryBound {
  override limitFor(wait: Wait): Nanos {
    if (wait === 'operations') return super.limitFor(wait);
    return Math.max(MAX_OUTAGE, wait === 'reads' ? 0 : 2 * this.state.world.health!.startsWithin);
  }

  override pauseIn(_outage: unknown, backoff: Nanos): Nanos {
    return Math.min(MAX_PAUSE, backoff);
  }

  protected override get countsLines(): boolean {
    return this.state.phase === 'healed';
  }

  protected override awaitsRestart(): boolean {
    return false;
  }
}

class UndisturbedWatch extends StuckWatch {
  protected override isUnexplained(silence: Silence): boolean {
    return this.isUndisturbed(silence);
  }
}
