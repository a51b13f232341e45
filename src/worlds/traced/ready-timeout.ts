import { type Nanos, SECOND } from '../../core/world/nanos.ts';
import type { Simulation } from '../sim/simulation.ts';

/** A program counts as ready after this time even if it is not listening, since some programs never listen. */
const READY_TIMEOUT: Nanos = 5 * SECOND;

/** A program that has opened a new file within this time is still loading. */
const LOADING_GAP: Nanos = SECOND;

/**
 * Declares a program ready although it does not listen. The timeout is extended while the program loads its code: a Rails
 * application makes 200,000 system calls before it listens, which takes longer than the timeout on a slow machine.
 * Only the first open of each installed file counts, so a worker that polls a file is not loading.
 */
export class ReadyTimeout {
  private readonly sim: Simulation;
  private readonly onReady: () => void;
  /** The files opened so far, or null once the program is ready. */
  private opened: Set<string> | null = new Set();
  private loadingUntil: Nanos = 0;

  constructor(sim: Simulation, onReady: () => void) {
    this.sim = sim;
    this.onReady = onReady;
  }

  start(): void {
    this.sim.at(this.sim.now + READY_TIMEOUT, () => this.expire());
  }

  onOpen(path: string): void {
    if (this.opened === null || this.opened.has(path)) return;
    this.opened.add(path);
    this.loadingUntil = this.sim.now + LOADING_GAP;
  }

  /** Stops tracking the files of a program that is ready. */
  finish(): void {
    this.opened = null;
    this.loadingUntil = 0;
  }

  private expire(): void {
    if (this.sim.now < this.loadingUntil) this.sim.at(this.loadingUntil, () => this.expire());
    else this.onReady();
  }
}
