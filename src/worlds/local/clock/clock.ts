import {
  type ClockState,
  driftClock,
  resetClock,
  stepClock,
  strobeClock,
  trueClock,
} from '../../../core/faults/clock.ts';
import type { Nanos } from '../../../core/world/nanos.ts';
import type { Ptrace } from '../libc.ts';
import { patchProcess, type SkewedProcess } from './patch.ts';
import { encodeSkew, type MonotonicClock, monotonicOffset, type Origin, wallOffset } from './skew.ts';
import { clockSupport } from './support.ts';

export type { MonotonicClock } from './skew.ts';

export interface ClockOptions {
  /** World time, ns since the run began. */
  readonly now: () => Nanos;
  /** Lists the node's current processes: its cgroup, or its process tree. */
  readonly processes: () => readonly number[];
  /** Whether the node's cgroup is frozen. Processes stopped by SIGSTOP are detected separately. */
  readonly frozen?: () => boolean;
  /** Whether drift also affects CLOCK_MONOTONIC. By default it does not. */
  readonly monotonic?: MonotonicClock;
  /** Called once for each process whose clock can't be skewed, with the reason. */
  readonly onRefusal?: (pid: number, why: string) => void;
}

/** The expected offsets of a node's clocks from real time. */
export interface ClockReading {
  /** Wall clock offset in ns, excluding an active strobe. */
  readonly wall: Nanos;
  /** CLOCK_MONOTONIC offset in ns. */
  readonly monotonic: Nanos;
  /** Number of patched processes. */
  readonly processes: number;
}

/** Interval between scans for new processes, in ms. A program can see real time for this long after `execve`. */
const SCAN_INTERVAL_MS = 10;

/**
 * The clock shared by a node's processes. From the first fault on, every process of the node is patched, including
 * processes that start later.
 */
export class NodeClock {
  private readonly options: ClockOptions;
  private readonly origin: Origin;
  private readonly ptrace: Ptrace | null;
  private readonly monotonic: MonotonicClock;
  private readonly skewed = new Map<number, SkewedProcess>();
  private readonly reportedFailures = new Set<number>();
  private state: ClockState = trueClock(0);
  private timer: NodeJS.Timeout | null = null;

  private constructor(options: ClockOptions, ptrace: Ptrace | null) {
    this.options = options;
    this.ptrace = ptrace;
    this.monotonic = options.monotonic ?? 'true';
    const now = BigInt(options.now());
    this.origin = {
      wall: BigInt(Date.now()) * 1_000_000n - now,
      monotonic: process.hrtime.bigint() - now,
    };
  }

  /** Throws if clocks cannot be skewed on this machine (see `clockSupport`). */
  static async open(options: ClockOptions): Promise<NodeClock> {
    const support = await clockSupport();
    if (typeof support === 'string') throw new Error(support);
    return new NodeClock(options, support.ptrace);
  }

  /** Steps the wall clock by `by` ns. */
  step(by: Nanos): ClockReading {
    return this.setState(stepClock(this.state, this.options.now(), by));
  }

  /** Makes the clock run fast by `ppm` parts per million. */
  drift(ppm: number): ClockReading {
    return this.setState(driftClock(this.state, this.options.now(), ppm));
  }

  /** For `duration` ns, makes the wall clock jump back and forth by `by` every `period` ns. */
  strobe(by: Nanos, period: Nanos, duration: Nanos): ClockReading {
    return this.setState(strobeClock(this.state, this.options.now(), by, period, duration));
  }

  /** Restores real time and rate. A drifted CLOCK_MONOTONIC keeps its accumulated offset. */
  reset(): ClockReading {
    return this.setState(resetClock(this.state, this.options.now(), 0));
  }

  /** Returns the current expected offsets. */
  reading(): ClockReading {
    const t = this.options.now();
    return {
      wall: wallOffset({ ...this.state, strobe: null }, t),
      monotonic: monotonicOffset(this.state, t, this.monotonic),
      processes: this.skewed.size,
    };
  }

  /**
   * Patches processes that appeared since the last scan. Call it after starting a process, which would otherwise see
   * real time until the next scan. Does nothing before the first fault.
   */
  apply(): void {
    if (this.timer === null) return;
    const pids = new Set(this.options.processes());
    for (const [pid, skewed] of this.skewed) {
      if (pids.has(pid) && skewed.isAlive()) continue;
      skewed.close();
      this.skewed.delete(pid);
    }
    const frozen = this.options.frozen?.() ?? false;
    for (const pid of pids) {
      if (!this.skewed.has(pid)) this.patch(pid, frozen);
    }
  }

  /** Stops scanning. Running processes keep their current skew. */
  close(): void {
    if (this.timer !== null) clearInterval(this.timer);
    this.timer = null;
    for (const skewed of this.skewed.values()) skewed.close();
    this.skewed.clear();
  }

  private setState(state: ClockState): ClockReading {
    this.state = state;
    this.timer ??= setInterval(() => this.apply(), SCAN_INTERVAL_MS).unref();
    const block = this.encodeParameters();
    for (const skewed of this.skewed.values()) skewed.update(block);
    this.apply();
    return this.reading();
  }

  private patch(pid: number, frozen: boolean): void {
    try {
      const result = patchProcess(pid, this.encodeParameters(), { frozen, ptrace: this.ptrace });
      if (typeof result !== 'string') this.skewed.set(pid, result);
    } catch (error) {
      // Every scan retries, because the process may execute another program. The failure is reported only once.
      if (this.reportedFailures.has(pid)) return;
      this.reportedFailures.add(pid);
      this.options.onRefusal?.(pid, (error as Error).message);
    }
  }

  private encodeParameters(): Uint8Array {
    return encodeSkew(this.state, this.origin, this.monotonic);
  }
}
