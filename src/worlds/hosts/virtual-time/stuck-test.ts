import { AwaitedLines } from '../../../core/function-test/run/awaited-lines.ts';
import type { Place, TestFailure } from '../../../core/function-test/run/failure.ts';
import { MINUTE, type Nanos, SECOND } from '../../../core/world/nanos.ts';
import type { Handle } from '../../node/bindings/owner.ts';
import type { Process } from '../../node/process/process.ts';
import type { Untyped } from '../../node/realm/internals.ts';
import type { Simulation } from '../../sim/simulation.ts';

/** A test that has taken too long goes on for so long, to find the line at which it waits. */
const WATCHED_FOR: Nanos = 10 * SECOND;

/** How often it is checked whether anything is left for which a test may wait. */
const CHECK_EVERY: Nanos = MINUTE;

const NOTHING_LEFT = 'the test waits for ever: no timer, request or connection is left that could end that';

/** Ends a test that would never end by itself, and finds the line at which it waits. */
export class StuckTest {
  /** Whether a test was ended, so that another run may find its line. */
  isEnded = false;
  /** The failure of a test that ends by itself after its time limit; null: it isn't late. */
  late: TestFailure | null = null;
  private readonly sim: Simulation;
  private readonly end: (failure: TestFailure) => void;
  /** Finds the line at which the test waits, as far as it is known. */
  private findPlace: (() => Place | undefined) | undefined;

  constructor(sim: Simulation, end: (failure: TestFailure) => void) {
    this.sim = sim;
    this.end = end;
  }

  /** Notes from now on where the test begins to wait. That takes time, so it is done only where a test does not end. */
  watch(process: Process): void {
    const lines = new AwaitedLines();
    const before = process.promiseHooks ?? [];
    const [init, ...others] = [0, 1, 2, 3].map((i) => before[i]);
    process.setPromiseHooks([
      (promise: unknown, parent: unknown) => {
        (init as Untyped)?.(promise, parent);
        if (process.alive) lines.add(new process.realm.global.Error());
      },
      ...others,
    ]);
    this.findPlace = () => process.enter(() => lines.last());
  }

  /** Ends a test that has taken too long, once its line is known, or after a while. */
  endSoon(process: Process, error: string): void {
    this.late = { error, at: null, stack: [] };
    if (this.findPlace === undefined) this.watch(process);
    this.sim.at(this.sim.now + WATCHED_FOR, () =>
      this.endNow(`${error}: it waits for something that never comes`),
    );
  }

  /**
   * Ends a test once nothing is left for which it may wait, twice in a row: faults may still be about to end what it waits for. `stays` keeps
   * its process alive, and stands for nothing else.
   */
  endWithoutHope(process: Process, stays: Handle, wasHopeless = false): void {
    this.sim.at(this.sim.now + CHECK_EVERY, () => {
      const isHopeless = hasNothingLeft(process, stays);
      if (isHopeless && wasHopeless) this.endNow(NOTHING_LEFT);
      else this.endWithoutHope(process, stays, isHopeless);
    });
  }

  private endNow(error: string): void {
    this.isEnded = true;
    const { at = null, stack = [] } = this.findPlace?.() ?? {};
    this.end({ error, at, stack });
  }
}

function hasNothingLeft({ alive, handles, loop, isPending }: Process, but: Handle): boolean {
  return (
    alive && !isPending && !loop.isWaiting && [...handles].every((one) => one === but || !one.keepsAlive)
  );
}
