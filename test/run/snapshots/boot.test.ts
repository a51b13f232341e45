// @module-tag slow
import { expect, test } from 'vitest';
import type { SystemTest } from '../../../src/core/spec/resolve.ts';
import { bootSeedOf } from '../../../src/run/snapshots/boot.ts';

function bootSeeds(seeds: readonly (string | number)[], slowStart: boolean, more: object = {}): string[] {
  return seeds.map((seed) =>
    bootSeedOf({
      servers: true,
      system: { slowStart },
      spec: { seed, world: 'virtual', ...more },
    } as SystemTest),
  );
}

test('16 consecutive seeds of a slow system boot like the first', () => {
  expect(bootSeeds([1, 2, 16, 17, '32', 33, 0], true)).toEqual(['1', '1', '1', '17', '17', '33', '0']);
  expect(bootSeeds(['week', 'week-2', 'week-16', 'week-18'], true)).toEqual([
    'week',
    'week',
    'week',
    'week-17',
  ]);
});

test('other systems share a boot only with the seeds that shrinking derives', () => {
  expect(bootSeeds([2, 'week-2', '7/3', '7/3/1', '/3'], false)).toEqual(['2', 'week-2', '7', '7', '/3']);
});

test('simulated servers boot from their own seeds', () => {
  expect(bootSeeds([2, '7/3'], true, { world: 'sim' })).toEqual(['2', '7/3']);
});
