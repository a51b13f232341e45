import { invariant } from '../../../core/faults/invariant.ts';
import type { Nanos } from '../../../core/world/nanos.ts';
import type { RandomStream } from '../../../core/world/random.ts';
import type { Alarm } from '../../sim/event-queue.ts';
import { Priorities, type Scheduled, type Timeline } from './priorities.ts';
import type { Scheduling } from './scheduling.ts';
import { Stalls } from './stalls.ts';

/** With `betweenInstructions`, a thread is switched away before its next call one time in so many, after at most so many instructions. */
const STEPPED = 8;
const MAX_STEPS = 1 << 10;
/** One time in so many others then have the processor for a while (ns), in which a disk syncs or a message comes and goes: at most a slice of the kernel's. */
const LONG_AWAY = 4;
const MAX_AWAY = 4_000_000;

/** Decides when the threads of a machine go on, and where they are switched away. */
export class Scheduler {
  readonly betweenInstructions: boolean;
  /** Null: each thread goes on as soon as its time has come. */
  readonly priorities: Priorities | null;
  /** Null: threads never stall. */
  readonly stalls: Stalls | null;
  readonly cores: number;
  private readonly time: Timeline;
  private readonly random: RandomStream;

  constructor(time: Timeline, random: RandomStream, scheduling: Scheduling) {
    this.time = time;
    this.random = random;
    this.betweenInstructions = scheduling.betweenInstructions ?? false;
    this.priorities = scheduling.byPriorities ? new Priorities(time, random.fork('priorities')) : null;
    this.stalls = scheduling.withStalls ? new Stalls(random.fork('stalls')) : null;
    this.cores = scheduling.cores ?? 1;
  }

  /** Calls `step` once `delay` has passed and it is the turn of the thread. `sleeps`: it leaves the processor to others meanwhile. */
  after(thread: Scheduled, delay: Nanos, sleeps: boolean, step: () => void): Alarm {
    const { priorities, time } = this;
    invariant(delay >= 0, 'a thread is scheduled with a delay of zero or more', delay);
    const due = time.now + delay;
    return priorities === null ? time.at(due, step) : priorities.add({ thread, due, sleeps, wake: step });
  }

  /** After how many instructions a thread that goes on now is switched away; 0: not before its next call. */
  switchAfter(): number {
    const { random } = this;
    if (!this.betweenInstructions || random.int(STEPPED) !== 0) return 0;
    // Most races have their chance early, or within a few instructions.
    return 1 + random.int(1 + random.int(MAX_STEPS));
  }

  /** How long others have the processor when a thread is switched away between two calls, besides what it takes to wake it (ns). */
  awayFor(): Nanos {
    const { random } = this;
    return random.int(LONG_AWAY) === 0 ? random.int(1 + random.int(MAX_AWAY)) : 0;
  }
}
