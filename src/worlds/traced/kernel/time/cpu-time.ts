import type { Nanos } from '../../../../core/world/nanos.ts';
import type { Alarm } from '../../../sim/event-queue.ts';

interface CpuAlarm extends Alarm {
  readonly at: Nanos;
}

/** The virtual CPU time of a process, with alarms on it (CLOCK_PROCESS_CPUTIME_ID in clock_gettime(2)). */
export class CpuTime {
  used: Nanos = 0;
  /** CPU time of the descendants that have been reaped. */
  ofChildren: Nanos = 0;
  private alarms: readonly CpuAlarm[] = [];
  private next = Number.POSITIVE_INFINITY;

  spend(time: Nanos): void {
    this.used += time;
    while (this.used >= this.next) {
      const [first] = this.alarms;
      this.set(this.alarms.slice(1));
      first!.wake?.();
    }
  }

  /** Calls `wake` when the CPU time reaches `time`. */
  at(time: Nanos, wake: () => void): Alarm {
    const alarm: CpuAlarm = { at: time, wake };
    this.set([...this.alarms, alarm].sort((a, b) => a.at - b.at));
    return alarm;
  }

  private set(alarms: readonly CpuAlarm[]): void {
    this.alarms = alarms.filter(({ wake }) => wake !== null);
    this.next = this.alarms[0]?.at ?? Number.POSITIVE_INFINITY;
  }
}
