import { type Nanos, SECOND } from './nanos.ts';

/** A liveness property with its usual bound. */
interface LivenessTerm {
  /** Its meaning, in a clause. */
  readonly about: string;
  /**
   * The usual bound: ns of virtual time since the last fault, and the last change of what the property is about, were
   * over.
   */
  readonly within: Nanos;
}

/**
 * Liveness properties that a system may promise. In an asynchronous network no algorithm can promise that consensus is reached while faults
 * go on (Fischer, Lynch and Paterson 1985); so each bound counts from the moment on at which all faults are over, as after
 * the global stabilization time of Dwork, Lynch and Stockmeyer (1988).
 */
export const LIVENESS = {
  progress: {
    about: 'once faults have ended, every request to a live node succeeds',
    within: 3 * SECOND,
  },
  availability: {
    about: 'a live node always responds, even while it can reach no other node',
    within: 0,
  },
  termination: {
    about: 'once faults have ended, every participant learns the decision',
    within: 5 * SECOND,
  },
  'non-blocking': {
    about: 'a node that has voted on a transaction learns its outcome, even if others have crashed for good',
    within: 5 * SECOND,
  },
  delivery: {
    about: 'a message that a live node has broadcast, or any node has delivered, reaches every live node',
    within: 5 * SECOND,
  },
  convergence: {
    about: 'once updates and faults have ended, all replicas converge and hold every acknowledged update',
    within: 5 * SECOND,
  },
  synchronization: {
    about: 'once faults have ended, a clock knows its error bound again',
    within: 5 * SECOND,
  },
} as const satisfies Readonly<Record<string, LivenessTerm>>;

export type LivenessProperty = keyof typeof LIVENESS;

/** One promise of a system. */
export interface LivenessGuarantee {
  readonly property: LivenessProperty;
  /** Under what condition, in a clause that goes on after `while` or `once`. */
  readonly given: string;
  /** Where it is not the bound that `LIVENESS` gives. */
  readonly within?: Nanos;
  /** It falls away once more nodes than these have crashed for good; default: it is given to the nodes that live, whatever their number. */
  readonly tolerates?: number;
}

/** A promise with its bound. */
export interface Promised extends LivenessGuarantee {
  readonly within: Nanos;
}

/** The promises that can be judged, with their bounds; what is only a sentence is left out. */
export function promisesInTime(liveness: readonly (LivenessGuarantee | string)[]): Promised[] {
  return liveness.flatMap((promise) =>
    typeof promise === 'string' ? [] : [{ within: LIVENESS[promise.property].within, ...promise }],
  );
}
