import { type Nanos, SECOND } from '../../core/world/nanos.ts';

/**
 * Limits the real time of a run in virtual time. A run must exceed both parts, so a run that is merely long, because it waits out an
 * outage, still gets its verdict. Plain JSON data.
 */
export interface CostLimit {
  /** In ms. */
  readonly total: number;
  /** The ms for each second of virtual time. */
  readonly perSecond: number;
}

/** `took` is the real time so far in ms, and `simulated` the virtual time. */
export function exceeds({ total, perSecond }: CostLimit, took: number, simulated: Nanos): boolean {
  return took > total && took > (perSecond * simulated) / SECOND;
}
