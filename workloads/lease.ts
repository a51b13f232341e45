import { stats } from '../checkers/any-run/stats.ts';
import { lease as leaseChecker } from '../checkers/locks/lease.ts';
import type { Generator } from '../src/core/generator/generator.ts';
import { type Draft, operations } from '../src/core/generator/operations.ts';
import { SECOND } from '../src/core/world/nanos.ts';
import type { Parameters, ParameterValues } from '../src/core/world/parameters.ts';
import type { RandomStream } from '../src/core/world/random.ts';
import { readEverywhere } from './shared/final-reads.ts';
import type { Workload } from './shared/workload.ts';

const PARAMETERS = {
  leases: { type: 'integer', default: 4, min: 1, max: 1_000, about: 'leases in use at a time' },
  ttl: { type: 'duration', default: 2 * SECOND, about: 'time to live of a lease' },
  renewals: { type: 'probability', default: 0.3, about: 'share of renewals among the operations' },
} as const satisfies Parameters;

/** Leases, each under its number as the key. The values of the operations are described in `checkers/locks/lease.ts`. */
export const lease: Workload = {
  name: 'lease',
  about: 'grants, renews and revokes leases, lets others expire, and waits for a lock with them',
  parameters: PARAMETERS,
  shapes: { leases: [1, 3, 8], ttl: ['2s', '4s'], renewals: [0.1, 0.3, 0.6] },
  generator: ({ parameters, functions }) =>
    leaseOperations(parameters as ParameterValues<typeof PARAMETERS>, functions.includes('lock')),
  finale: (options) => readEverywhere(options, [{ f: 'exists', key: 1, value: null }]),
  checkers: () => [leaseChecker(), stats()],
};

function leaseOperations(
  { leases, ttl, renewals }: ParameterValues<typeof PARAMETERS>,
  locks: boolean,
): Generator {
  const granted: number[] = [];
  /** The leases that have asked for the lock; each asks once. */
  const contenders: number[] = [];
  let [requested, waiting] = [0, 0];
  const amongLast = (random: RandomStream, all: readonly number[], count: number): number =>
    all[all.length - 1 - random.int(Math.min(count, all.length))]!;
  const on = (f: string, key: number): Draft => ({ f, key, value: null });

  const { next } = operations(({ random, concurrency }) => {
    if (granted.length === 0 || random.chance(0.15)) return { f: 'grant', key: ++requested, value: { ttl } };
    const key = amongLast(random, granted, leases);
    if (random.chance(renewals)) return on('renew', key);
    if (random.chance(0.25))
      return on(
        'revoke',
        contenders.length > 0 && random.chance(0.5) ? amongLast(random, contenders, 4) : key,
      );
    // Waiting for the lock blocks a thread, so most threads stay free for the other operations.
    if (locks && waiting < concurrency / 3 && !contenders.includes(key) && random.chance(0.3)) {
      contenders.push(key);
      return on('lock', key);
    }
    // Older leases are left alone, and expire.
    return on('exists', random.chance(0.5) ? key : amongLast(random, granted, 16 * leases));
  });
  return {
    next,
    observe({ type, f, key }) {
      if (f === 'grant' && type === 'ok') granted.push(key as number);
      if (f === 'lock') waiting += type === 'invoke' ? 1 : -1;
    },
  };
}
