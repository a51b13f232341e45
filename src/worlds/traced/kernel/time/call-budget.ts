import { outside } from '../../../../core/determinism/thread-state.ts';
import { StartError } from '../../../../core/errors/start-error.ts';
import { printNotice } from '../../../../core/runtime/notice.ts';
import { type Nanos, SECOND } from '../../../../core/world/nanos.ts';

/** The programs of a run may make so many system calls in one window of virtual time. Each million takes about a CPU minute. */
const MAX_CALLS = 3_000_000;
const WINDOW: Nanos = 10 * SECOND;

/** The user is notified once this share of the budget is used. */
const NOTICE_AT = 1 / 6;

/** One call in so many is attributed to its program. A prime, so that the samples do not follow a loop. */
const SAMPLE = 997;

/** A process that makes a system call. */
interface Caller {
  readonly program: string;
  readonly machine: { readonly id: string; readonly now: Nanos };
}

/** Ends a run whose virtual time barely advances, and names the programs that are busy. It counts calls, so the result is deterministic. */
export class CallBudget {
  private readonly max: number;
  private readonly isUnlimited: boolean;
  private untilSample = SAMPLE;
  private since: Nanos = 0;
  private calls = 0;
  /** Calls in this window, by program and host. */
  private readonly callers = new Map<string, number>();
  private hasNotified = false;

  /** `MOMUS_MAX_CALLS` replaces the budget. `isUnlimited`: the run is never ended. */
  constructor(isUnlimited: boolean) {
    const given = Number(outside(() => process.env.MOMUS_MAX_CALLS));
    this.max = given > 0 ? given : MAX_CALLS;
    this.isUnlimited = isUnlimited;
  }

  /** Counts a system call. Throws a `StartError` if it exceeds the budget. */
  count(caller: Caller): void {
    if (--this.untilSample === 0) this.sample(caller);
  }

  private sample({ program, machine: { id, now } }: Caller): void {
    this.untilSample = SAMPLE;
    if (now - this.since >= WINDOW) {
      this.since = now;
      this.calls = 0;
      this.callers.clear();
    }
    const name = `${program} on host ${id}`;
    this.callers.set(name, (this.callers.get(name) ?? 0) + SAMPLE);
    this.calls += SAMPLE;
    if (this.calls > this.max && !this.isUnlimited)
      throw new StartError(
        `${this.describe(now)}. That exceeds the budget of ${this.budget}. Let a busy loop sleep, or set MOMUS_MAX_CALLS to a higher number`,
      );
    if (this.hasNotified || this.calls < this.max * NOTICE_AT) return;
    this.hasNotified = true;
    const end = this.isUnlimited ? '' : `. The run ends at ${this.budget}`;
    outside(() => printNotice(`${this.describe(now)}${end}`));
  }

  private get budget(): string {
    return `${this.max.toLocaleString('en-US')} calls in ${WINDOW / SECOND} s`;
  }

  private describe(now: Nanos): string {
    const [name, calls] = [...this.callers].reduce((most, one) => (one[1] > most[1] ? one : most));
    const all = (Math.round(this.calls / 1_000) * 1_000).toLocaleString('en-US');
    const span = `from ${(this.since / SECOND).toFixed(1)} s to ${(now / SECOND).toFixed(1)} s`;
    const share = Math.round((100 * calls) / this.calls);
    return `virtual time barely advances: programs made ${all} system calls ${span}, ${share} % of them ${name}`;
  }
}
