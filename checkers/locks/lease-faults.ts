import { groupsOf } from '../../histories/group-events.ts';
import type { History } from '../../histories/history.ts';
import type { Nanos } from '../../histories/op.ts';
import { explains } from '../../src/core/faults/kinds.ts';
import type { Disturbance } from '../history/disturbances.ts';
import { type Operation, operationsOf } from '../history/operations.ts';

/** The time that a deposed leader may need to step down, once it can communicate again. */
const STEP_DOWN_TIME: Nanos = 3e9;

/** Matches the names of faults that change clocks, including Jepsen's. */
const CLOCK_FAULTS = /^(bump|strobe)|clock/;

/** An interval during which a lease may be extended, because a new leader restarts the TTL of every lease. */
export interface Extension {
  readonly begin: Nanos;
  readonly end: Nanos;
}

/** The faults of a history, with the effects that each kind can have on a lease. */
export class LeaseFaults {
  /** Sorted by start time. */
  readonly extensions: readonly Extension[];
  private readonly history: History;
  private readonly faults: readonly Disturbance[];

  constructor(history: History, faults: readonly Disturbance[]) {
    this.history = history;
    this.faults = faults;
    const grants = operationsOf(history).filter(({ f, outcome }) => f === 'grant' && outcome === 'ok');
    this.extensions = this.faults
      .flatMap((fault) => this.extensionsBy(fault, grants))
      .sort((a, b) => a.begin - b.begin);
  }

  /** The maximum time that a server's clock can have gained between `from` and `to`. Infinite if a fault's size is unknown. */
  clockGain(from: Nanos, to: Nanos): Nanos {
    let gain = 0;
    for (const fault of this.faults) {
      if (!CLOCK_FAULTS.test(fault.kind) || fault.begin > to || fault.end < from) continue;
      gain += this.clockError(fault, to);
    }
    return gain;
  }

  /**
   * Whether there may have been two leaders at some point from `from` to `to`. That requires a fault that isolates a
   * node but leaves it running.
   */
  mayHaveDeposed(from: Nanos, to: Nanos): boolean {
    return this.faults.some(
      ({ kind, kills, begin, until }) =>
        !kills && !explains(kind, 'late-timers') && begin <= to && until + STEP_DOWN_TIME >= from,
    );
  }

  /**
   * The clock offset that a clock fault has caused by `time`. Its injection and its repair each move the clock by at
   * most this much.
   */
  private clockError({ from, begin, end }: Disturbance, time: Nanos): Nanos {
    const { by, ppm } = (this.history.value(from) ?? {}) as { readonly by?: unknown; readonly ppm?: unknown };
    if (typeof by === 'number') return Math.abs(by);
    if (typeof ppm !== 'number') return Number.POSITIVE_INFINITY;
    return (Math.abs(ppm) / 1e6) * (Math.min(end, time) - begin);
  }

  private extensionsBy(fault: Disturbance, grants: readonly Operation[]): Extension[] {
    const { kind, kills, from, begin, end, until } = fault;
    if (CLOCK_FAULTS.test(kind)) {
      // A clock that is set back delays an expiry by the size of the step.
      const error = this.clockError(fault, end);
      if (kind !== 'clock/step') return [{ begin, end: end + error }];
      return [begin, end].map((time) => ({ begin: time, end: time + error }));
    }
    // With several groups, a grant may not involve the group that has lost a node.
    if (!kills || groupsOf(this.history).length > 1) return [{ begin, end: until }];
    // A successful grant shows that the remaining nodes have elected a leader. The node's restart may cause another
    // election.
    const injected = this.history.pair[from]! < 0 ? this.history.length : this.history.pair[from]!;
    const recovered = grants.find((grant) => grant.begin > injected)?.endTime ?? until;
    const isDeferred =
      (this.history.value(from) as { readonly afterCalls?: number } | null)?.afterCalls !== undefined;
    return [
      { begin, end: isDeferred ? until : Math.min(until, recovered) },
      { begin: until, end: until },
    ];
  }
}
