import { stats } from '../checkers/any-run/stats.ts';
import { EXPIRY_GRACE, lease as leaseChecker } from '../checkers/locks/lease.ts';
import type { Generator } from '../src/core/generator/generator.ts';
import { timeLimit } from '../src/core/generator/limits.ts';
import { type Draft, operations } from '../src/core/generator/operations.ts';
import { sleep } from '../src/core/generator/pace.ts';
import type { Rebinding } from '../src/core/generator/rebound.ts';
import { chain, phases, sequence } from '../src/core/generator/sequence.ts';
import { eachThread } from '../src/core/generator/threads.ts';
import { SECOND } from '../src/core/world/nanos.ts';
import type { Parameters, ParameterValues } from '../src/core/world/parameters.ts';
import type { RandomStream } from '../src/core/world/random.ts';
import { readEverywhere, stepwise } from './shared/final-reads.ts';
import type { Workload, WorkloadOptions } from './shared/workload.ts';

const PARAMETERS = {
  leases: { type: 'integer', default: 4, min: 1, max: 1_000, about: 'leases in use at a time' },
  ttl: { type: 'duration', default: 2 * SECOND, about: 'time to live of a lease' },
  renewals: { type: 'probability', default: 0.3, about: 'share of renewals among the operations' },
  grace: {
    type: 'duration',
    default: EXPIRY_GRACE,
    about: 'how long a lease may outlive its time to live',
  },
  'stale-renewals': {
    type: 'boolean',
    default: false,
    about: 'whether a renewal may succeed shortly after the revocation, as in etcd 3.7',
  },
} as const satisfies Parameters;

/** Share of the operations that use the long-lived lease. */
const LONG_LIVED_SHARE = 0.2;

type Values = ParameterValues<typeof PARAMETERS>;

/** Leases, keyed by their numbers. `checkers/locks/lease.ts` describes the values of the operations. */
export const lease: Workload = {
  name: 'lease',
  about: 'grants, renews and revokes leases, lets some expire, and uses them to acquire a lock',
  parameters: PARAMETERS,
  shapes: { leases: [1, 3, 8], ttl: ['2s', '4s'], renewals: [0.1, 0.3, 0.6] },
  generator: leaseOperations,
  rebinding: grantedLeases,
  finale: (options) => phases(awaitExpiry(options), readFirstLease(options)),
  checkers({ parameters }) {
    const { grace, 'stale-renewals': staleRenewals } = parameters as Values;
    return [leaseChecker({ grace, staleRenewals }), stats()];
  },
};

/** Skips a script's operations on leases whose grant was not acknowledged. */
function grantedLeases(): Rebinding {
  const granted = new Set<unknown>();
  return {
    rebind: (op) => (op.f === 'grant' || granted.has(op.key) ? op : undefined),
    observe({ type, f, key }) {
      if (f === 'grant' && type === 'ok') granted.add(key);
    },
  };
}

function readFirstLease(options: WorkloadOptions): Generator {
  return readEverywhere(options, [{ f: 'exists', key: 1, value: null }]);
}

/** Polls each lease that was never seen to end, until it has expired or its expiry is provably late. */
function awaitExpiry({ parameters, concurrency }: WorkloadOptions): Generator {
  const { ttl, grace } = parameters as Values;
  const alive = new Set<number>();
  const rounds = eachThread((thread) => {
    let isFirst = true;
    return chain(() => {
      const keys = [...alive].filter((key) => key % concurrency === thread);
      if (keys.length === 0) return null;
      const pause = sleep(isFirst ? 0 : SECOND);
      isFirst = false;
      return sequence(
        pause,
        stepwise(() => (keys.length === 0 ? undefined : { f: 'exists', key: keys.pop(), value: null })),
      );
    });
  });
  // Allow twice the grace period, because the last fault may also postpone an expiry.
  const bounded = timeLimit(ttl + 2 * grace, rounds);
  return {
    next: (context) => bounded.next(context),
    observe(event, context) {
      const { type, f, key, value } = event;
      if (type === 'ok' && f === 'grant') alive.add(key as number);
      if (type === 'ok' && (f === 'revoke' || (f === 'exists' && value === false)))
        alive.delete(key as number);
      bounded.observe?.(event, context);
    },
  };
}

/** A new lease becomes the long-lived lease if there is none, and another lease was granted. */
function leaseOperations({ parameters, functions }: WorkloadOptions): Generator {
  const { leases, ttl, renewals } = parameters as Values;
  const locks = functions.includes('lock');
  /** A lease that is never revoked, and is renewed until it ends, so that faults strike between its renewals. */
  let longLived: number | undefined;
  const granted: number[] = [];
  /** The leases that have requested the lock. Each requests it only once. */
  const contenders: number[] = [];
  let [requested, waiting] = [0, 0];
  const pickRecent = (random: RandomStream, items: readonly number[], count: number): number =>
    items[items.length - 1 - random.int(Math.min(count, items.length))]!;
  const operationOn = (f: string, key: number): Draft => ({ f, key, value: null });

  const { next } = operations(({ random, concurrency }) => {
    if (granted.length === 0 || random.chance(0.15)) return { f: 'grant', key: ++requested, value: { ttl } };
    if (longLived !== undefined && random.chance(LONG_LIVED_SHARE))
      return operationOn(random.chance(0.5) ? 'renew' : 'exists', longLived);
    const key = pickRecent(random, granted, leases);
    if (random.chance(renewals)) return operationOn('renew', key);
    if (random.chance(0.25))
      return operationOn(
        'revoke',
        contenders.length > 0 && random.chance(0.5) ? pickRecent(random, contenders, 4) : key,
      );
    // Waiting for the lock blocks a thread, so most threads stay free for the other operations.
    if (locks && waiting < concurrency / 3 && !contenders.includes(key) && random.chance(0.3)) {
      contenders.push(key);
      return operationOn('lock', key);
    }
    // Older leases are left alone, and expire.
    return operationOn('exists', random.chance(0.5) ? key : pickRecent(random, granted, 16 * leases));
  });
  return {
    next,
    observe({ type, f, key, value }) {
      if (f === 'grant' && type === 'ok') {
        if (longLived === undefined && granted.length > 0) longLived = key as number;
        else granted.push(key as number);
      }
      if (f === 'exists' && type === 'ok' && key === longLived && value === false) longLived = undefined;
      if (f === 'lock') waiting += type === 'invoke' ? 1 : -1;
    },
  };
}
