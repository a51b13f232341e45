import { invariant } from '../../../core/faults/invariant.ts';
import { MILLISECOND, type Nanos } from '../../../core/world/nanos.ts';
import type { RandomStream } from '../../../core/world/random.ts';
import type { Alarm } from '../../sim/event-queue.ts';

/**
 * The longest time that a runnable thread is starved, about one Linux time slice. It then gets the top priority, because other
 * threads may be spinning while they wait for it.
 */
const MAX_STARVATION: Nanos = 4 * MILLISECOND;

/** Priority changes are up to 2^n steps apart, where n is drawn from this range each time. */
const MIN_EXPONENT = 2;
const MAX_EXPONENT = 12;

/** A source of virtual time and alarms. */
export interface Timeline {
  readonly now: Nanos;
  at(time: Nanos, act: () => void): Alarm;
}

/** The part of a thread that the scheduler needs. */
export interface Scheduled {
  readonly hasEnded: boolean;
}

/** The next step of a thread: a system call, and the computation up to the following call. */
export interface Step extends Alarm {
  readonly thread: Scheduled;
  /** The earliest time at which the step may run. */
  readonly due: Nanos;
  /** Whether threads of a lower priority may run until the step is due. */
  readonly sleeps: boolean;
}

/**
 * PCT scheduling (Burckhardt, Kothari, Musuvathi and Nagarakatte, ASPLOS 2010). Threads get random priorities, and the runnable thread with the
 * highest priority runs. At a few random steps, that thread drops to the lowest priority. One thread can thus be delayed while others take hundreds
 * of steps, which an independent random choice at each step almost never achieves.
 *
 * The paper spreads the change points over a run of known length. A server runs indefinitely, so here their distances are drawn log-uniformly.
 */
export class Priorities {
  private readonly time: Timeline;
  private readonly random: RandomStream;
  /** Steps until the next priority change. Only steps with several runnable threads count. */
  private untilChange: number;
  /** Sorted by descending priority. */
  private threads: Scheduled[] = [];
  private steps: Step[] = [];
  /** The scheduler's next wake-up. */
  private next: { readonly at: Nanos; readonly alarm: Alarm } | null = null;

  constructor(time: Timeline, random: RandomStream) {
    this.time = time;
    this.random = random;
    this.untilChange = this.drawDistance();
  }

  /** Queues a step. The returned alarm can cancel it. */
  add(step: Step): Alarm {
    if (!this.threads.includes(step.thread)) {
      this.threads = this.threads.filter(({ hasEnded }) => !hasEnded);
      this.threads.splice(this.random.int(this.threads.length + 1), 0, step.thread);
    }
    this.steps.push(step);
    this.wakeBy(step.due);
    return step;
  }

  /** Whether a thread of a higher priority can run. */
  isOutranked(thread: Scheduled): boolean {
    const rank = this.threads.indexOf(thread);
    return this.runnable().some((step) => this.rankOf(step) < rank);
  }

  /** Gives a thread the lowest priority. */
  lower(thread: Scheduled): void {
    this.threads = [...this.threads.filter((other) => other !== thread), thread];
  }

  private drawDistance(): number {
    return 1 + this.random.int(1 << this.random.between(MIN_EXPONENT, MAX_EXPONENT));
  }

  private raise(thread: Scheduled): void {
    this.threads = [thread, ...this.threads.filter((other) => other !== thread)];
  }

  private rankOf({ thread }: Step): number {
    const rank = this.threads.indexOf(thread);
    invariant(rank >= 0, 'every runnable thread has a priority');
    return rank;
  }

  private runnable(): Step[] {
    const { now } = this.time;
    this.steps = this.steps.filter(({ wake, thread }) => wake !== null && !thread.hasEnded);
    return this.steps.filter(({ sleeps, due }) => !sleeps || due <= now);
  }

  /** The earliest step of the thread with the highest priority. */
  private firstOf(steps: readonly Step[]): Step | undefined {
    let first = steps[0];
    for (const step of steps)
      if ((this.rankOf(step) - this.rankOf(first!) || step.due - first!.due) < 0) first = step;
    return first;
  }

  /** The step to take now, if there is one. */
  private choose(): Step | undefined {
    const { now } = this.time;
    const runnable = this.runnable();
    const starved = runnable.find(({ due }) => due + MAX_STARVATION <= now);
    if (starved !== undefined) {
      this.raise(starved.thread);
      return starved;
    }
    const first = this.firstOf(runnable);
    if (first === undefined || first.due > now) return undefined;
    if (runnable.length === 1 || this.untilChange-- > 0) return first;
    this.untilChange = this.drawDistance();
    this.lower(first.thread);
    return undefined;
  }

  private readonly dispatch = (): void => {
    invariant(this.next !== null, 'the scheduler wakes only for its current alarm');
    this.next = null;
    const step = this.choose();
    if (step !== undefined) {
      invariant(step.due <= this.time.now, 'no thread runs before it is due', step.due, this.time.now);
      this.steps.splice(this.steps.indexOf(step), 1);
      step.wake!();
    }
    const { now } = this.time;
    let soonest = this.firstOf(this.runnable())?.due ?? Number.POSITIVE_INFINITY;
    for (const { sleeps, due } of this.steps)
      soonest = Math.min(soonest, sleeps && due > now ? due : due + MAX_STARVATION);
    if (this.steps.length > 0) this.wakeBy(soonest);
  };

  /** Ensures that the scheduler wakes no later than `time`. */
  private wakeBy(time: Nanos): void {
    const at = Math.max(time, this.time.now);
    if (this.next !== null && this.next.at <= at) return;
    if (this.next !== null) this.next.alarm.wake = null;
    this.next = { at, alarm: this.time.at(at, this.dispatch) };
  }
}
