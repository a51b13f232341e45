import type { Nanos } from '../../../core/world/nanos.ts';

interface Stop {
  readonly at: Nanos;
  readonly act: () => void;
}

/** Callbacks scheduled at virtual times. Each runs before the events at its time. Stops are not events, so they do not affect the run. */
export class Stops {
  private stops: readonly Stop[] = [];
  /** The time of the next stop, or NaN if there is none. NaN fails every comparison, even with the infinite time of an empty queue. */
  next: Nanos = Number.NaN;

  add(at: Nanos, act: () => void): void {
    this.set([...this.stops, { at, act }].sort((a, b) => a.at - b.at));
  }

  clear(): void {
    this.set([]);
  }

  /** Advances to the next stop and runs its callback. Returns true, as `Simulation.step` does. */
  reach(sim: { now: Nanos }): true {
    const [stop, ...remaining] = this.stops;
    this.set(remaining);
    sim.now = Math.max(sim.now, stop!.at);
    stop!.act();
    return true;
  }

  private set(stops: readonly Stop[]): void {
    this.stops = stops;
    this.next = stops[0]?.at ?? Number.NaN;
  }
}
