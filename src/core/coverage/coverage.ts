import type { NodeId } from '../faults/fault.ts';
import type { Nanos } from '../world/nanos.ts';
import type { Steering } from '../world/steering.ts';

/** Maps each coverage feature of a run to the time at which it was first seen. A feature is a hash that summarizes an event or a state. */
export type Moments = ReadonlyMap<number, Nanos>;

/** Receives the kind of an unusual event, as a hash, and its node. */
export type CueListener = (kind: number, node: NodeId) => void;

/** A source of cues: unusual events in a running test, at which a fault may do the most harm. */
export interface Cues {
  /** Adds a listener and returns a function that removes it. */
  listen(listener: CueListener): () => void;
}

/** The number of events on one node, and the sequence number of the latest event of each kind. */
interface NodeEvents {
  events: number;
  readonly last: Map<number, number>;
}

/** Returns a coverage collector for a steered run, or undefined if the run is not steered. */
export function coverageOf(steering: Steering | undefined): Coverage | undefined {
  return steering && new Coverage(coverageStartOf(steering));
}

/** The time from which a run collects coverage: its last branch point. */
export function coverageStartOf(steering: Steering | undefined): Nanos {
  return steering?.branches.at(-1)?.at ?? 0;
}

/**
 * Collects the coverage of a running test. A run that reaches a rare feature is worth branching from, as in fuzzers for
 * programs (Zalewski, AFL, 2013) and for distributed systems (Meng, Pîrlea, Roychoudhury and Sergey, Greybox Fuzzing of
 * Distributed Systems, 2023). It uses no random numbers and queues no events.
 */
export class Coverage implements Cues {
  readonly moments = new Map<number, Nanos>();
  private readonly recent = new Map<NodeId, NodeEvents>();
  private readonly listeners = new Set<CueListener>();
  private from: Nanos;

  /** Features before `from` are not recorded, because the run replays another run until then. */
  constructor(from: Nanos = 0) {
    this.from = from;
  }

  listen(listener: CueListener): () => void {
    this.listeners.add(listener);
    return () => void this.listeners.delete(listener);
  }

  /** Reuses this collector for another run, whose last branch point is either the same or still in the future. */
  continueAs(steering: Steering | undefined): void {
    const from = coverageStartOf(steering);
    if (from !== this.from) this.moments.clear();
    this.from = from;
  }

  /** Whether features at this time are recorded. */
  counts(time: Nanos): boolean {
    return time >= this.from;
  }

  note(feature: number, time: Nanos): void {
    if (this.counts(time) && !this.moments.has(feature)) this.moments.set(feature, time);
  }

  /** Records an event on a node. Returns true if no event of this kind was among the node's last `memory` events. */
  isUnusual(kind: number, node: NodeId, memory: number): boolean {
    let recent = this.recent.get(node);
    if (recent === undefined) {
      recent = { events: 0, last: new Map() };
      this.recent.set(node, recent);
    }
    const previous = recent.last.get(kind);
    recent.last.set(kind, ++recent.events);
    return previous === undefined || recent.events - previous > memory;
  }

  cue(kind: number, node: NodeId): void {
    for (const listener of this.listeners) listener(kind, node);
  }
}
