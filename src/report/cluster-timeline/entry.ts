import { type Nanos, SECOND } from '../../core/world/nanos.ts';

/** One line of a timeline. Plain data. */
export interface TimelineEntry {
  readonly time: Nanos;
  /** `evidence` is part of the counterexample. A `gap` counts omitted entries. */
  readonly kind: 'evidence' | 'fault' | 'leader' | 'event' | 'gap';
  readonly text: string;
  /** When a fault or a leadership ended, if it did before the end of the timeline. */
  readonly until?: Nanos | undefined;
}

/** An entry that a timeline may show. */
export interface Candidate extends Omit<TimelineEntry, 'until'> {
  /** The end of its duration, which may be infinite. Absent for an instant. */
  readonly end?: Nanos | undefined;
  /** For several faults in one entry, when the first of them ended. */
  readonly firstEnd?: Nanos | undefined;
  /** Whether it is shown however far it is from the evidence. */
  readonly isPinned?: boolean | undefined;
  readonly isPartition?: boolean | undefined;
  /** The node of a leadership. */
  readonly node?: string | undefined;
}

export function seconds(time: Nanos): string {
  return (time / SECOND).toFixed(3);
}
