import type { NodeId } from '../faults/fault.ts';
import type { Nanos } from '../world/nanos.ts';
import type { Steering } from '../world/steering.ts';

/** Features of a run, each with the time at which it was first seen. A feature is the hash of a small abstraction of an event or a state. */
export type Moments = ReadonlyMap<number, Nanos>;

/** Receives the kind of an unusual event, as a hash, and its node. */
export type CueListener = (kind: number, node: NodeId) => void;

/** Unusual events of a run under way, at which a fault may do most harm. */
export interface Cues {
  /** Returns the function that ends the listening. */
  listen(listener: CueListener): () => void;
}

/** Events of one node: their number, and which of them each kind was last. */
interface Recent {
  events: number;
  readonly last: Map<number, number>;
}

/** The coverage of a run that is steered so; undefined for one that is not. */
export function coverageOf(steering: Steering | undefined): Coverage | undefined {
  return steering && new Coverage(coverageStartOf(steering));
}

/** The time from which a run collects coverage: its last branch point. */
export function coverageStartOf(steering: Steering | undefined): Nanos {
  return steering?.branches.at(-1)?.at ?? 0;
}

/**
 * Coverage of a run under way. A run with a feature that few others have is worth entering again: so fuzzers find their way into
 * programs (Zalewski, AFL, 2013) and into distributed systems (Meng, Pîrlea, Roychoudhury and Sergey, Greybox Fuzzing of Distributed
 * Systems, 2023). It draws no random numbers and queues no events.
 */
export class Coverage implements Cues {
  readonly moments = new Map<number, Nanos>();
  private readonly recent = new Map<NodeId, Recent>();
  private readonly listeners = new Set<CueListener>();
  private from: Nanos;

  /** `from`: time before which nothing is noted, since the run repeats another until then. */
  constructor(from: Nanos = 0) {
    this.from = from;
  }

  listen(listener: CueListener): () => void {
    this.listeners.add(listener);
    return () => void this.listeners.delete(listener);
  }

  /** Continues as the coverage of another run, whose last branch point is the same or still to come. */
  continueAs(steering: Steering | undefined): void {
    const from = coverageStartOf(steering);
    if (from !== this.from) this.moments.clear();
    this.from = from;
  }

  /** Whether features of this time are noted. */
  counts(time: Nanos): boolean {
    return time >= this.from;
  }

  note(feature: number, time: Nanos): void {
    if (this.counts(time) && !this.moments.has(feature)) this.moments.set(feature, time);
  }

  /** Counts an event of a node; returns whether none of its kind was among the node's last `memory` events. */
  isUnusual(kind: number, node: NodeId, memory: number): boolean {
    let recent = this.recent.get(node);
    if (recent === undefined) {
      recent = { events: 0, last: new Map() };
      this.recent.set(node, recent);
    }
    const before = recent.last.get(kind);
    recent.last.set(kind, ++recent.events);
    return before === undefined || recent.events - before > memory;
  }

  cue(kind: number, node: NodeId): void {
    for (const listener of this.listeners) listener(kind, node);
  }
}
