import { expect, test } from 'vitest';
import { simulateGenerator } from '../../../src/core/generator/simulate.ts';
import { onClients } from '../../../src/core/generator/threads.ts';
import { withLateShards } from '../../../src/run/perform/liveness/late-shards.ts';
import { readEverywhere, TRIES } from '../../../workloads/shared/final-reads.ts';

/** The keys of the successful reads, if the key `late` fails this often. */
function keysRead(failures: number): unknown[] {
  const nodes = ['n1'];
  const reads = ['early', 'late'].map((key) => ({ f: 'read', key, value: null }));
  const finale = withLateShards(readEverywhere({ nodes, concurrency: 2 }, reads), () => nodes);
  let attempts = 0;
  const events = simulateGenerator(onClients(finale), {
    concurrency: 2,
    complete: ({ key }) => ({ type: key === 'late' && attempts++ < failures ? 'fail' : 'ok', after: 1 }),
  });
  return events.filter(({ type }) => type === 'ok').map(({ key }) => key);
}

test('the keys of a shard that recovers late are still read', () => {
  expect(keysRead(TRIES + 3)).toEqual(['early', 'late']);
});

test('the final reads give up on a shard that stays down', () => {
  expect(keysRead(100)).toEqual(['early']);
});
