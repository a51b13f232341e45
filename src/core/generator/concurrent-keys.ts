import type { Key } from '../../../histories/op.ts';
import type { Generator } from './generator.ts';
import { chain } from './sequence.ts';
import { type Team, teams } from './threads.ts';
import { map } from './transform.ts';

/**
 * Tests many independent keys, several at a time. Splits the threads into groups of `threadsPerKey` (the last
 * group may be smaller). Each group runs `make(key)` until it is exhausted, then takes the next key.
 * Operations get their `key` automatically. Jepsen's `independent/concurrent-generator`.
 */
export function concurrentKeys(
  threadsPerKey: number,
  keys: Iterable<Key>,
  make: (key: Key) => Generator,
): Generator {
  const remainingKeys = keys[Symbol.iterator]();
  const nextKey = (): Generator | null => {
    const { done, value } = remainingKeys.next();
    return done === true ? null : ofKey(value, make(value));
  };
  return teams((threads) => {
    const all: Team[] = [];
    for (let i = 0; i < threads.length; i += threadsPerKey)
      all.push({ threads: threads.slice(i, i + threadsPerKey), generator: chain(nextKey) });
    return all;
  });
}

/** Sets `key` on a generator's operations, and lets it observe only the events with that key. */
function ofKey(key: Key, generator: Generator): Generator {
  const keyed = map((op) => ({ ...op, key }), generator);
  return {
    next: keyed.next,
    observe(event, context) {
      if (event.key === key) generator.observe?.(event, context);
    },
  };
}
