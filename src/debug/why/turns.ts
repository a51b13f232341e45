import { REPAIRS } from '../../core/faults/repair.ts';
import type { Happening } from '../../core/world/happening.ts';
import type { Nanos } from '../../core/world/nanos.ts';

/** A moment at which a random decision was made that may have led to the violation. */
export interface Candidate {
  readonly happening: Happening;
  /** The prior probability that this moment is the cause. */
  readonly weight: number;
}

/** The classes of events, likeliest cause first. A moment with several events gets the earliest class in this list. */
const CLASSES = ['fault', 'lost', 'message'] as const;
type Class = (typeof CLASSES)[number];

/** The prior probability of each class, which is divided among its events. */
const WEIGHTS: Readonly<Record<Class, number>> = {
  fault: 0.75,
  lost: 0.05,
  message: 0.1,
};

/** The prior probability that the violation happens under every seed. */
export const ALWAYS = 0.1;

/** Collects a run's turns (the moments with a random fault or message), its leaders and its clock corrections. */
export class Turns {
  private readonly moments = new Map<Nanos, { readonly happening: Happening; readonly eventClass: Class }>();
  private readonly leaderChanges: { readonly time: Nanos; readonly node: string; readonly leads: boolean }[] =
    [];
  /** Clock corrections. One without a node applies to all clocks. */
  private readonly corrections: { readonly time: Nanos; readonly node?: string }[] = [];

  readonly listen = (happening: Happening): void => {
    if (happening.what === 'state') {
      const { leads } = happening.changed;
      if (typeof leads === 'boolean')
        this.leaderChanges.push({ time: happening.time, node: happening.node, leads });
      return;
    }
    if (happening.what === 'healed') this.corrections.push({ time: happening.time });
    if (happening.what === 'fault' && happening.fault.kind === 'clock/reset')
      this.corrections.push({ time: happening.time, node: happening.fault.node });
    const eventClass = classOf(happening);
    if (eventClass === undefined) return;
    const existing = this.moments.get(happening.time);
    if (existing === undefined || CLASSES.indexOf(eventClass) < CLASSES.indexOf(existing.eventClass))
      this.moments.set(happening.time, { happening, eventClass });
  };

  /** Discards everything, when the run restarts. */
  clear(): void {
    this.moments.clear();
    this.leaderChanges.length = 0;
    this.corrections.length = 0;
  }

  /** The candidates up to `end`, in time order. `near` is the time of the violation. */
  until(end: Nanos, near: Nanos): Candidate[] {
    const all = [...this.moments.values()]
      .filter(({ happening }) => happening.time <= end)
      .sort((a, b) => a.happening.time - b.happening.time);
    // The cause is usually close to the violation, so within a class the nth nearest event has weight 1/n.
    const ranks = new Map<Class, number>();
    const weights = new Map<Nanos, number>();
    const distance = ({ happening }: { readonly happening: Happening }) => Math.abs(happening.time - near);
    for (const { happening, eventClass } of [...all].sort((a, b) => distance(a) - distance(b))) {
      const rank = (ranks.get(eventClass) ?? 0) + 1;
      ranks.set(eventClass, rank);
      weights.set(happening.time, WEIGHTS[eventClass] / rank);
    }
    return all.map(({ happening, eventClass }) => {
      // Normalize by 1 + 1/2 + ... + 1/n, which is about 1 + ln n.
      const weight = weights.get(happening.time)! / (1 + Math.log(ranks.get(eventClass)!));
      return { happening, weight };
    });
  }

  correctedAfter(node: string, time: Nanos): Nanos | undefined {
    return this.corrections.find((correction) => correction.time > time && (correction.node ?? node) === node)
      ?.time;
  }

  /** Whether a node believed itself leader just before this time. */
  led(node: string, time: Nanos): boolean {
    return (
      this.leaderChanges.findLast((change) => change.node === node && change.time < time)?.leads ?? false
    );
  }
}

function classOf(happening: Happening): Class | undefined {
  switch (happening.what) {
    case 'fault':
      // A repair is not a random decision, because it follows from its fault.
      return REPAIRS[happening.fault.kind] === undefined ? 'fault' : undefined;
    case 'sent':
      return happening.arrives === null ? 'lost' : 'message';
    default:
      return undefined;
  }
}
