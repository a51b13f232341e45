import type { Nanos } from '../../../../core/world/nanos.ts';
import type { Alarm } from '../../../sim/event-queue.ts';

interface ProcessorAlarm extends Alarm {
  readonly at: Nanos;
}

/** How long a process has computed, and what is to happen once that was long enough (CLOCK_PROCESS_CPUTIME_ID in clock_gettime(2)). */
export class ProcessorTime {
  used: Nanos = 0;
  /** That of its children, and theirs, for whose end it has waited. */
  ofChildren: Nanos = 0;
  private alarms: readonly ProcessorAlarm[] = [];
  private next = Number.POSITIVE_INFINITY;

  spend(time: Nanos): void {
    this.used += time;
    while (this.used >= this.next) {
      const [first] = this.alarms;
      this.set(this.alarms.slice(1));
      first!.wake?.();
    }
  }

  /** Acts once it has used so much. */
  at(time: Nanos, wake: () => void): Alarm {
    const alarm: ProcessorAlarm = { at: time, wake };
    this.set([...this.alarms, alarm].sort((a, b) => a.at - b.at));
    return alarm;
  }

  private set(alarms: readonly ProcessorAlarm[]): void {
    this.alarms = alarms.filter(({ wake }) => wake !== null);
    this.next = this.alarms[0]?.at ?? Number.POSITIVE_INFINITY;
  }
}
