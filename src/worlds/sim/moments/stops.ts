import type { Nanos } from '../../../core/world/nanos.ts';

interface Stop {
  readonly at: Nanos;
  readonly act: () => void;
}

/** Calls at moments of a simulation, each before anything else that happens at its time. They are no events, so a run is the same without them. */
export class Stops {
  private stops: readonly Stop[] = [];
  /** Time of the next one. Without one it is not a number, to which no time compares, not even that of an empty queue. */
  next: Nanos = Number.NaN;

  add(at: Nanos, act: () => void): void {
    this.set([...this.stops, { at, act }].sort((one, other) => one.at - other.at));
  }

  clear(): void {
    this.set([]);
  }

  /** Makes the next call. Returns true, as `Simulation.step` does. */
  reach(sim: { now: Nanos }): true {
    const [stop, ...others] = this.stops;
    this.set(others);
    sim.now = Math.max(sim.now, stop!.at);
    stop!.act();
    return true;
  }

  private set(stops: readonly Stop[]): void {
    this.stops = stops;
    this.next = stops[0]?.at ?? Number.NaN;
  }
}
