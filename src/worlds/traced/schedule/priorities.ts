import { invariant } from '../../../core/faults/invariant.ts';
import { MILLISECOND, type Nanos } from '../../../core/world/nanos.ts';
import type { RandomStream } from '../../../core/world/random.ts';
import type { Alarm } from '../../sim/event-queue.ts';

/** The longest that a thread which could run waits for others: a slice of the kernel's. Then it comes first, since they may be waiting for it in a loop. */
const MAX_HELD: Nanos = 4 * MILLISECOND;

/** From one change of priorities to the next there are up to 2^n steps, with an n between these that is drawn each time. */
const SOON = 2;
const LATE = 12;

/** Virtual time. */
export interface Timeline {
  readonly now: Nanos;
  at(time: Nanos, act: () => void): Alarm;
}

/** A thread, as far as schedules know it. */
export interface Scheduled {
  readonly hasEnded: boolean;
}

/** The next step of a thread: a system call, and what it computes until the one after that. */
export interface Step extends Alarm {
  readonly thread: Scheduled;
  /** It is not taken before this time. */
  readonly due: Nanos;
  /** Whether threads of a lower priority may run until then. */
  readonly sleeps: boolean;
}

/**
 * Schedules by PCT (Burckhardt, Kothari, Musuvathi and Nagarakatte, ASPLOS 2010): threads get random priorities, the highest that can run does, and at a few random steps
 * that one falls behind all others. So a thread stands still while others take hundreds of steps, which a fresh choice at each step hardly ever brings about.
 *
 * The paper spreads these steps over a run whose length it knows. A server runs without end, so here their distances are drawn, with each order of magnitude as likely as another.
 */
export class Priorities {
  private readonly time: Timeline;
  private readonly random: RandomStream;
  /** Steps until priorities change. Only those count for which several threads compete. */
  private untilChange: number;
  /** The highest priority first. */
  private threads: Scheduled[] = [];
  private steps: Step[] = [];
  /** When it next looks for a step to take. */
  private next: { readonly at: Nanos; readonly alarm: Alarm } | null = null;

  constructor(time: Timeline, random: RandomStream) {
    this.time = time;
    this.random = random;
    this.untilChange = this.drawDistance();
  }

  /** Takes a step when its turn has come, unless it is cancelled before. */
  add(step: Step): Alarm {
    if (!this.threads.includes(step.thread)) {
      this.threads = this.threads.filter(({ hasEnded }) => !hasEnded);
      this.threads.splice(this.random.int(this.threads.length + 1), 0, step.thread);
    }
    this.steps.push(step);
    this.lookAt(step.due);
    return step;
  }

  /** Whether a thread of a higher priority can run. */
  isOutranked(thread: Scheduled): boolean {
    const rank = this.threads.indexOf(thread);
    return this.runnable().some((step) => this.rankOf(step) < rank);
  }

  /** Puts a thread behind all others. */
  lower(thread: Scheduled): void {
    this.threads = [...this.threads.filter((other) => other !== thread), thread];
  }

  private drawDistance(): number {
    return 1 + this.random.int(1 << this.random.between(SOON, LATE));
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

  /** The step of the highest priority; of those of one thread, the earliest. */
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
    const starved = runnable.find(({ due }) => due + MAX_HELD <= now);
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

  private readonly look = (): void => {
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
      soonest = Math.min(soonest, sleeps && due > now ? due : due + MAX_HELD);
    if (this.steps.length > 0) this.lookAt(soonest);
  };

  /** Looks for a step at this time at the latest. */
  private lookAt(time: Nanos): void {
    const at = Math.max(time, this.time.now);
    if (this.next !== null && this.next.at <= at) return;
    if (this.next !== null) this.next.alarm.wake = null;
    this.next = { at, alarm: this.time.at(at, this.look) };
  }
}
