import { outside } from '../../../../core/determinism/thread-state.ts';
import { printNotice } from '../../../../core/runtime/notice.ts';
import { MILLISECOND, type Nanos, SECOND } from '../../../../core/world/nanos.ts';

/** The real time without progress after which the user is notified, in ms. */
const NOTIFY_AFTER = 10_000;

/** The virtual time that counts as progress. */
const PROGRESS: Nanos = 100 * MILLISECOND;

/** A longer gap between two samples counts as this many ms: the run may have been suspended, or resumed from a snapshot. */
const MAX_GAP = 3_000;

/** A process that uses CPU time. */
export interface BusyProcess {
  readonly program: string;
  readonly machine: { readonly id: string; readonly now: Nanos };
}

/**
 * Prints one notice that names the busiest program when a run has made no progress for ten seconds. It uses real time, so it must
 * never influence the run.
 */
export class StallNotice {
  private readonly realTime: () => number;
  private readonly print: (text: string) => void;
  private lastSample: number | undefined;
  private lastProgress: Nanos = 0;
  /** The real time since the last progress, in ms, by program and host. */
  private readonly busy = new Map<string, number>();
  private hasNotified = false;

  constructor(realTime = () => performance.now(), print = printNotice) {
    this.realTime = realTime;
    this.print = print;
  }

  /**
   * Charges the time since the last sample to a process. `isSpinning` means that virtual time passes only because the process is
   * preempted, which does not count as progress.
   */
  sample({ program, machine: { id, now } }: BusyProcess, isSpinning = false): void {
    if (this.hasNotified) return;
    const real = outside(this.realTime);
    const gap = Math.min(MAX_GAP, real - (this.lastSample ?? real));
    this.lastSample = real;
    if (isSpinning) this.lastProgress = now;
    else if (now - this.lastProgress >= PROGRESS) {
      this.lastProgress = now;
      this.busy.clear();
      return;
    }
    const name = `${program} on host ${id}`;
    this.busy.set(name, (this.busy.get(name) ?? 0) + gap);
    if ([...this.busy.values()].reduce((sum, time) => sum + time) < NOTIFY_AFTER) return;
    this.hasNotified = true;
    const [busiest] = [...this.busy].reduce((most, entry) => (entry[1] > most[1] ? entry : most));
    const text = `no progress for ${NOTIFY_AFTER / 1_000} s: ${busiest} is busy, at ${(now / SECOND).toFixed(1)} s of virtual time`;
    outside(() => this.print(text));
  }
}
