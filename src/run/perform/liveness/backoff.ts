import { type Nanos, SECOND } from '../../../core/world/nanos.ts';

const THROTTLED = /rate.?limit|throttl|too.?many.?requests|slow.?down|^(http\W?)?429\b/i;

/** The pause before a request, by level. */
const PAUSES: readonly Nanos[] = [0, SECOND / 8, SECOND / 2, 2 * SECOND];

/** This many requests in a row that are not throttled lower the level. */
const CALM_REQUESTS = 4;

/** Spaces out probes while a system throttles them, since they may exhaust its rate limit themselves. */
export class Backoff {
  private level = 0;
  private calm = 0;

  get pause(): Nanos {
    return PAUSES[this.level]!;
  }

  note(error: string): void {
    const isThrottled = THROTTLED.test(error);
    if (!isThrottled && ++this.calm < CALM_REQUESTS) return;
    this.calm = 0;
    this.level = isThrottled ? Math.min(PAUSES.length - 1, this.level + 1) : Math.max(0, this.level - 1);
  }
}
