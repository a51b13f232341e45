import type { Op } from '../../../histories/op.ts';
import { MILLISECOND, type Nanos } from '../../core/world/nanos.ts';

/** The phases of a run. `running` stands for all phases of a run that reports no events. */
const PHASES = ['waiting', 'running', 'starting', 'workload', 'recovery', 'repeating', 'checking'] as const;

export type RunPhase = (typeof PHASES)[number];

export interface RunProgress {
  readonly phase: RunPhase;
  /** The real time since the run began, in ms. */
  readonly elapsed: number;
  /** How much of its workload's `timeLimit` has passed, in the run's own time. */
  readonly time: Nanos;
  readonly timeLimit: Nanos;
  /** The CPU time for which it has made no progress, in ms. */
  readonly stalled?: number;
}

/** The slots of a `ProgressMeter`. Times are in ms. */
const [PHASE, BEGAN, TIME, TIME_LIMIT, FIRST_EVENT] = [0, 1, 2, 3, 4];

/** Follows a run from its events. Its state is in shared memory, so that another thread can read it. */
export class ProgressMeter {
  readonly slots: Float64Array<SharedArrayBuffer>;

  constructor(slots = new Float64Array(new SharedArrayBuffer(5 * Float64Array.BYTES_PER_ELEMENT))) {
    this.slots = slots;
  }

  begin(timeLimit: Nanos, phase: RunPhase): void {
    this.slots.set([PHASES.indexOf(phase), Date.now(), 0, timeLimit / MILLISECOND]);
  }

  enter(phase: RunPhase): void {
    this.slots[PHASE] = PHASES.indexOf(phase);
  }

  readonly onEvent = ({ time, f, process }: Op): undefined => {
    const { slots } = this;
    if (PHASES[slots[PHASE]!] === 'starting') {
      slots[FIRST_EVENT] = time / MILLISECOND;
      this.enter('workload');
    }
    if (PHASES[slots[PHASE]!] !== 'workload') return;
    slots[TIME] = time / MILLISECOND - slots[FIRST_EVENT]!;
    if (slots[TIME]! >= slots[TIME_LIMIT]! || (f === 'heal' && process === 'nemesis')) this.enter('recovery');
  };

  get progress(): RunProgress {
    const { slots } = this;
    return {
      phase: PHASES[slots[PHASE]!]!,
      elapsed: Date.now() - slots[BEGAN]!,
      time: slots[TIME]! * MILLISECOND,
      timeLimit: slots[TIME_LIMIT]! * MILLISECOND,
    };
  }
}
