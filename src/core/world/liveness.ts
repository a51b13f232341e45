import { type Nanos, SECOND } from './nanos.ts';

/** A liveness property with its default bound. */
interface LivenessTerm {
  /** A short definition. */
  readonly about: string;
  /** The default bound, in ns of virtual time after the last fault and the last relevant update have ended. */
  readonly within: Nanos;
}

/**
 * The liveness properties that a system may guarantee. In an asynchronous network, no algorithm can guarantee consensus while
 * faults continue (Fischer, Lynch and Paterson 1985). Each bound therefore counts from the end of all faults, like the global
 * stabilization time of Dwork, Lynch and Stockmeyer (1988).
 */
export const LIVENESS = {
  progress: {
    about: 'once faults have ended, every request to a live node succeeds',
    within: 3 * SECOND,
  },
  'majority-progress': {
    about: 'while a minority of the nodes stays down, the other nodes serve requests again',
    within: 0,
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
    about:
      'a node that has voted on a transaction learns its outcome, even if other nodes have crashed permanently',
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
    about: 'once faults have ended, every clock has a valid error bound again',
    within: 5 * SECOND,
  },
} as const satisfies Readonly<Record<string, LivenessTerm>>;

export type LivenessProperty = keyof typeof LIVENESS;

/** One liveness guarantee of a system. */
export interface LivenessGuarantee {
  readonly property: LivenessProperty;
  /** The condition under which it holds, as a clause to follow `while` or `once`. */
  readonly given: string;
  /** Overrides the default bound in `LIVENESS`. */
  readonly within?: Nanos;
  /** The guarantee lapses if more than this many nodes crash permanently. Default: it holds for any number of surviving nodes. */
  readonly tolerates?: number;
}

/** A liveness guarantee with its bound filled in. */
export interface Promised extends LivenessGuarantee {
  readonly within: Nanos;
  /** Set if the system gave only the property's name. The final reads, or the recovery check after them, then decide. */
  readonly isUnbounded?: true;
}

/** Returns the guarantees that can be checked, with their bounds. Omits strings that do not name a property. */
export function promisesInTime(liveness: readonly (LivenessGuarantee | string)[]): Promised[] {
  const bounded = liveness.filter((guarantee) => typeof guarantee !== 'string');
  const names = liveness.flatMap((guarantee) =>
    typeof guarantee === 'string' ? guarantee.trim().toLowerCase() : [],
  );
  const named = (Object.keys(LIVENESS) as LivenessProperty[]).filter(
    (name) => names.includes(name) && !bounded.some(({ property }) => property === name),
  );
  return [
    ...bounded.map((guarantee) => ({ within: LIVENESS[guarantee.property].within, ...guarantee })),
    ...named.map(
      (property): Promised => ({
        property,
        given: 'the faults stay within its system model',
        within: 0,
        isUnbounded: true,
      }),
    ),
  ];
}

/** Whether the recovery check after the final reads decides a guarantee. */
export function asksForRecovery({ property, isUnbounded }: Promised): boolean {
  return property === 'majority-progress' || (property === 'progress' && isUnbounded === true);
}
