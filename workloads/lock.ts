import { stats } from '../checkers/any-run/stats.ts';
import type { Key } from '../histories/op.ts';
import type { Generator, Thread } from '../src/core/generator/generator.ts';
import { operations } from '../src/core/generator/operations.ts';
import type { Rebinding } from '../src/core/generator/rebound.ts';
import type { Parameters, ParameterValues } from '../src/core/world/parameters.ts';
import { checkersFor } from './guarantees/checkers-for.ts';
import { readEverywhere } from './shared/final-reads.ts';
import type { Workload, WorkloadOptions } from './shared/workload.ts';

const PARAMETERS = {
  locks: {
    type: 'integer',
    default: 3,
    min: 1,
    max: 10_000,
    about: 'locks, each of which guards a resource',
  },
  'max-writes': {
    type: 'integer',
    default: 3,
    min: 0,
    about: 'maximum writes to the resource before the holder releases the lock',
  },
} as const satisfies Parameters;

/** The state of a process that holds a lock. */
interface Holding {
  readonly key: Key;
  readonly token: number;
  writesLeft: number;
}

/**
 * Locks with leases and fencing tokens. The key is the lock's name. At the end, each lock must be available.
 *
 * - `acquire` returns `{ token, lease }`, or fails with `held`. The holder may rely on the lock for `lease` ns from the
 *   invocation, or until it releases the lock.
 * - `write` takes `{ token, value }` with a unique value, and writes to the guarded resource. It returns `{ after }`, the
 *   previous write's token. It fails with `fenced` if that token is greater, or `lease-over` if the holder knows its lease expired.
 * - `release` takes the token, and fails with `not-held` if the lock was lost.
 */
export const lock: Workload = {
  name: 'lock',
  about: 'clients acquire a lock with a lease, write to the resource that it guards, and release it',
  parameters: PARAMETERS,
  // Use many locks. A holder keeps its lock from one burst to the next, so with few locks nearly every acquisition would fail.
  shapes: { locks: [12, 32], 'max-writes': [1, 3] },
  generator(options) {
    const { locks, 'max-writes': maxWrites } = valuesOf(options);
    const holdings = new Map<Thread, Holding>();
    let written = 0;
    const ops = operations(({ random }, thread) => {
      const holding = holdings.get(thread);
      if (holding === undefined) return { f: 'acquire', key: keyOf(random.int(locks)), value: null };
      const { key, token } = holding;
      if (holding.writesLeft-- > 0) return { f: 'write', key, value: { token, value: ++written } };
      holdings.delete(thread);
      return { f: 'release', key, value: token };
    });
    return {
      next: ops.next,
      observe({ process, type, f, key, value }, { concurrency, random }) {
        if (process === 'nemesis' || type === 'invoke') return;
        const thread = process % concurrency;
        if (f === 'acquire' && type === 'ok') {
          const { token } = value as { readonly token: number };
          holdings.set(thread, { key: key!, token, writesLeft: random.between(0, maxWrites) });
        }
        // A new process takes over the thread, and it holds no lock.
        if (type === 'info') holdings.delete(thread);
      },
    };
  },
  rebinding: currentTokens,
  finale: acquireEach,
  checkers: (options) => [...checkersFor('lock', options), stats()],
};

function valuesOf({ parameters }: WorkloadOptions): ParameterValues<typeof PARAMETERS> {
  return parameters as ParameterValues<typeof PARAMETERS>;
}

function keyOf(i: number): Key {
  return `lock${i}`;
}

/** Gives a script's writes and releases the token that their client was granted, and skips them if it holds no such lock. */
function currentTokens({ concurrency, guarantees }: WorkloadOptions): Rebinding {
  const tokens = new Map<Thread, Map<Key | undefined, unknown>>();
  // A reentrant lock may be granted to its holder, so release it first. But nothing else shows a double grant to a single client.
  const releasesFirst = concurrency > 1 || guarantees.includes('fencing');
  return {
    prepare(op) {
      const token = tokens.get(op.thread)?.get(op.key);
      const isHeld = op.f === 'acquire' && token !== undefined;
      return isHeld && releasesFirst ? { ...op, f: 'release', value: token } : undefined;
    },
    rebind(op) {
      if (op.f === 'acquire') return op;
      const token = tokens.get(op.thread)?.get(op.key);
      if (token === undefined) return undefined;
      return { ...op, value: op.f === 'write' ? { ...(op.value as object), token } : token };
    },
    observe({ process, type, f, key, value }) {
      if (process === 'nemesis') return;
      const thread = process % concurrency;
      if (f === 'acquire' && type === 'ok') {
        const { token = null } = (value ?? {}) as { readonly token?: number };
        tokens.set(thread, (tokens.get(thread) ?? new Map()).set(key, token));
      }
      if (f === 'release') tokens.get(thread)?.delete(key);
      if (type === 'info') tokens.delete(thread);
    },
  };
}

/** Acquires each lock once more. All leases have expired by now. */
function acquireEach(options: WorkloadOptions): Generator {
  const { nodes, concurrency } = options;
  const keys = Array.from({ length: valuesOf(options).locks }, (_, i) => keyOf(i));
  const acquisitions = keys.map((key) => ({ f: 'acquire', key, value: null }));
  return readEverywhere({ nodes: nodes.slice(0, 1), concurrency }, acquisitions);
}
