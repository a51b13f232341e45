import { outside } from '../../../../core/determinism/thread-state.ts';
import { LivelockError } from '../../../../core/errors/livelock-error.ts';
import { StartError } from '../../../../core/errors/start-error.ts';
import { UsageError } from '../../../../core/errors/usage-error.ts';
import { printNotice } from '../../../../core/runtime/notice.ts';
import { grouped } from '../../../../core/text/counts.ts';
import { type Nanos, SECOND } from '../../../../core/world/nanos.ts';
import type { BusyProcess } from './stall-notice.ts';

/** This many system calls per second of virtual time use no budget. At this rate a run is already several times slower than real time. */
const FREE_RATE = 50_000;

/** The budget for calls beyond `FREE_RATE`. Using it up takes one to three CPU minutes, and quieter periods refill it. */
const MAX_CALLS = 1_000_000;

/**
 * A program can also stall virtual time with few calls, if it computes much for each write, as a server does that streams empty messages
 * forever. So a write to a TCP socket counts as one more call for this many clock reads before it, which are the only deterministic measure of computation, and
 * for this many bytes.
 */
const READS_PER_CALL = 10;
const BYTES_PER_CALL = 8_192;

/** At most this many clock reads count for one write. More are a busy wait or a calibration. */
const MAX_READS = 5_000;

/** The budget is this many times larger while servers boot. RabbitMQ makes about 450,000 calls per node. */
const BOOT_FACTOR = 4;

/** The user is notified once this share of the budget is used. */
const NOTICE_AT = 1 / 3;

/** The sampling interval, in calls. It is prime so that the samples do not line up with a loop. */
const SAMPLE_INTERVAL = 997;

/** Parses the value of `MOMUS_MAX_CALLS`. Throws a `UsageError` unless it is empty or a positive number. */
export function maxCalls(given: string | undefined): number {
  if (given === undefined || given === '') return MAX_CALLS;
  if (Number(given) > 0) return Number(given);
  throw new UsageError(
    `MOMUS_MAX_CALLS: expected a positive number, such as 5000000, but got ${JSON.stringify(given)}`,
  );
}

/** A process, and the command that it belongs to. */
export interface CallingProcess extends BusyProcess {
  readonly job: object;
}

interface Caller {
  readonly program: string;
  readonly host: string;
  calls: number;
}

/** Ends a run whose virtual time barely advances, and names the programs that are busy. It counts work in system calls, so the result is deterministic. */
export class CallBudget {
  /** If set, exceeding the budget does not end the run. */
  isUnlimited = false;
  private readonly base = maxCalls(outside(() => process.env.MOMUS_MAX_CALLS));
  private isBooting = false;
  private untilSample = SAMPLE_INTERVAL;
  /** The time at which the budget was last full, and the calls since. */
  private since: Nanos = 0;
  private calls = 0;
  /** The calls since the budget was last full, by program and host. */
  private readonly callers = new Map<string, Caller>();
  private hasNotified = false;
  /** The calls of each host during the boot, and the free calls that each command has left. */
  private readonly bootCalls = new Map<string, number>();
  private readonly allowances = new WeakMap<object, number>();

  /** Counts a system call. Throws a `LivelockError` if it exceeds the budget, or a `StartError` during the boot. Returns whether the call was sampled. */
  count(caller: CallingProcess, isBooting: boolean): boolean {
    if (--this.untilSample > 0) return false;
    this.sample(caller, isBooting);
    return true;
  }

  /** Counts the further work of a successful write. Throws as `count` does. */
  countWrite(caller: CallingProcess, isBooting: boolean, bytes: number, clockReads: number): void {
    this.untilSample -= Math.floor(bytes / BYTES_PER_CALL + Math.min(clockReads, MAX_READS) / READS_PER_CALL);
    if (this.untilSample <= 0) this.sample(caller, isBooting);
  }

  /** A command that starts after the boot, such as a restarted server, may first make as many calls as its host's boot did. */
  private isFree({ job, machine: { id } }: CallingProcess, calls: number, isBooting: boolean): boolean {
    const bootCalls = this.bootCalls.get(id) ?? 0;
    if (isBooting) this.bootCalls.set(id, bootCalls + calls);
    const left = isBooting ? 0 : (this.allowances.get(job) ?? bootCalls) - calls;
    this.allowances.set(job, left);
    return left > 0;
  }

  private sample(process: CallingProcess, isBooting: boolean): void {
    const { program, machine } = process;
    const { id, now } = machine;
    const calls = SAMPLE_INTERVAL - this.untilSample;
    this.untilSample = SAMPLE_INTERVAL;
    if (this.isFree(process, calls, isBooting)) return;
    if (this.excessAt(now) < 0 || isBooting !== this.isBooting) {
      this.isBooting = isBooting;
      this.since = now;
      this.calls = 0;
      this.callers.clear();
    }
    const name = `${program} on host ${id}`;
    const caller = this.callers.get(name) ?? { program, host: id, calls: 0 };
    this.callers.set(name, caller);
    caller.calls += calls;
    this.calls += calls;
    if (this.excessAt(now) > this.max && !this.isUnlimited) {
      const description = `${this.describe(now)}. That exceeds the budget of ${this.budget}. If the program is only working hard, set MOMUS_MAX_CALLS to a higher number`;
      const { host, program: busiest } = this.busiest;
      throw isBooting
        ? new StartError(description)
        : new LivelockError(host, { program: busiest, description });
    }
    if (this.hasNotified || this.excessAt(now) < this.max * NOTICE_AT) return;
    this.hasNotified = true;
    const end = this.isUnlimited ? '' : `. The run ends at ${this.budget}`;
    outside(() => printNotice(`${this.describe(now)}${end}`));
  }

  private get max(): number {
    return this.isBooting ? BOOT_FACTOR * this.base : this.base;
  }

  private excessAt(now: Nanos): number {
    return this.calls - (FREE_RATE * (now - this.since)) / SECOND;
  }

  private get budget(): string {
    return `${grouped(this.max)} calls beyond ${grouped(FREE_RATE)} per second`;
  }

  private get busiest(): Caller {
    return [...this.callers.values()].reduce((most, caller) => (caller.calls > most.calls ? caller : most));
  }

  private describe(now: Nanos): string {
    const { program, host, calls } = this.busiest;
    const all = grouped(Math.round(this.calls / 1_000) * 1_000);
    const span = `from ${(this.since / SECOND).toFixed(1)} s to ${(now / SECOND).toFixed(1)} s`;
    const share = Math.round((100 * calls) / this.calls);
    return `virtual time barely advances: programs did the work of ${all} system calls ${span}, ${share} % of them ${program} on host ${host}`;
  }
}
