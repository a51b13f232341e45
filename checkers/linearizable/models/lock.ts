import type { Model } from '../model.ts';
import { unknownFunction } from './unknown-function.ts';

/** A mutex, initially free. `acquire` needs it to be free. Any process may `release` it while it is held. */
export const mutexModel: Model<number> = {
  ...semaphoreModel(1),
  name: 'mutex',
  describe: (free) => (free ? 'free' : 'held'),
};

/**
 * A semaphore with `permits` permits. The argument of `acquire` and `release` is a number of permits (default
 * 1).
 */
export function semaphoreModel(permits: number): Model<number> {
  return {
    name: 'semaphore',
    init: () => permits,
    step(free, { f, argument }) {
      const requested = typeof argument === 'number' ? argument : 1;
      if (f === 'acquire') return free >= requested ? free - requested : undefined;
      if (f === 'release') return free + requested <= permits ? free + requested : undefined;
      throw unknownFunction('semaphore', f, ['acquire', 'release']);
    },
    equal: (a, b) => a === b,
    hash: (free) => free,
    describe: (free) => `${free} of ${permits} permits free`,
  };
}

/** Free permits, and the permits held by each process whose responses name a client. */
interface Permits {
  readonly free: number;
  readonly held: Readonly<Record<number, number>>;
}

/**
 * A semaphore with ownership. If responses name a client (`{ client }`, as in Jepsen's Hazelcast tests), only
 * the process that acquired a permit may release it. An acquire of unknown outcome names no client, but may
 * own a permit.
 */
export function ownedSemaphoreModel(permits: number): Model<Permits> {
  const { name, step, describe } = semaphoreModel(permits);
  return {
    name,
    init: () => ({ free: permits, held: {} }),
    step({ free, held }, operation) {
      const after = step(free, operation);
      if (after === undefined) return undefined;
      const { process, f, outcome, result } = operation;
      if (!namesClient(result) && (f !== 'acquire' || outcome !== 'info')) return { free: after, held };
      const owned = (held[process] ?? 0) + free - after;
      return owned < 0 ? undefined : { free: after, held: { ...held, [process]: owned } };
    },
    equal: (a, b) => serialize(a) === serialize(b),
    hash: serialize,
    describe: ({ free }) => describe!(free),
  };
}

function namesClient(result: unknown): boolean {
  return typeof result === 'object' && result !== null && 'client' in result;
}

function serialize({ free, held }: Permits): string {
  const holders = Object.entries(held).filter(([, owned]) => owned > 0);
  return JSON.stringify([free, holders.sort(([a], [b]) => Number(a) - Number(b))]);
}
