import { invariant } from '../../../core/faults/invariant.ts';
import type { Nanos } from '../../../core/world/nanos.ts';
import type { RandomStream } from '../../../core/world/random.ts';
import type { Alarm } from '../../sim/event-queue.ts';
import { Priorities, type Scheduled, type Timeline } from './priorities.ts';
import { type Scheduling, seeksRaces } from './scheduling.ts';
import { Stalls } from './stalls.ts';

/** With `betweenInstructions`, one time slice in `PREEMPTION_ODDS` is preempted, after at most `MAX_STEPS` instructions. */
const PREEMPTION_ODDS = 8;
const MAX_STEPS = 1 << 10;
/** One preemption in `LONG_PREEMPTION_ODDS` lasts up to `MAX_PREEMPTION` ns (a Linux time slice), long enough for a disk sync or a round trip. */
const LONG_PREEMPTION_ODDS = 4;
const MAX_PREEMPTION = 4_000_000;

/** Decides when the threads of a machine resume, and where they are preempted. */
export class Scheduler {
  readonly betweenInstructions: boolean;
  /** Null if each thread resumes as soon as it is due. */
  readonly priorities: Priorities | null;
  /** Null if threads never stall. */
  readonly stalls: Stalls | null;
  readonly cores: number;
  readonly seeksRaces: boolean;
  private readonly time: Timeline;
  private readonly random: RandomStream;

  constructor(time: Timeline, random: RandomStream, scheduling: Scheduling) {
    this.time = time;
    this.random = random;
    this.betweenInstructions = scheduling.betweenInstructions ?? false;
    this.priorities = scheduling.byPriorities ? new Priorities(time, random.fork('priorities')) : null;
    this.stalls = scheduling.withStalls ? new Stalls(random.fork('stalls')) : null;
    this.cores = scheduling.cores ?? 1;
    this.seeksRaces = seeksRaces(scheduling);
  }

  /** Calls `step` after `delay`, once it is the thread's turn. With `sleeps`, the thread gives up the CPU meanwhile. */
  after(thread: Scheduled, delay: Nanos, sleeps: boolean, step: () => void): Alarm {
    const { priorities, time } = this;
    invariant(delay >= 0, 'a thread is scheduled with a delay of zero or more', delay);
    const due = time.now + delay;
    return priorities === null ? time.at(due, step) : priorities.add({ thread, due, sleeps, wake: step });
  }

  /** Draws the number of instructions after which a resuming thread is preempted, or 0 for no preemption. */
  switchAfter(): number {
    const { random } = this;
    if (!this.betweenInstructions || random.int(PREEMPTION_ODDS) !== 0) return 0;
    // Favour small numbers, because most race windows open soon after a system call.
    return 1 + random.int(1 + random.int(MAX_STEPS));
  }

  /** Draws how long a preempted thread stays off the CPU, in addition to its wake-up latency. */
  awayFor(): Nanos {
    const { random } = this;
    return random.int(LONG_PREEMPTION_ODDS) === 0 ? random.int(1 + random.int(MAX_PREEMPTION)) : 0;
  }
}
