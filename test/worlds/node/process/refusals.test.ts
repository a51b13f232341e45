// @module-tag slow
// @module-tag node-internals
import { expect, test, vi } from 'vitest';
import { UnsupportedFeatures } from '../../../../src/worlds/node/process/unsupported-features.ts';

test.each([
  ['may miss it if it ends itself with an exit code', { code: 1 }, 1],
  ['may miss it if something is undefined', { code: 1, error: new TypeError('hash is not a function') }, 1],
  ['crashes for another reason', { code: 1, error: new Error('connect ECONNREFUSED') }, 0],
  ['does without if it ends well', { code: 0 }, 0],
  ['does without if a signal ends it', { code: 143, signal: 15 }, 0],
])('a program that has tried for an addon %s', (_, end, times) => {
  const onRefused = vi.fn();
  const refusals = new UnsupportedFeatures(
    { onOutput() {}, onLoaded() {}, onListening() {}, onExit() {}, onRefused },
    { now: 0, survivals: new Map() },
    'server.mjs',
  );
  refusals.add('an addon', () => false);
  refusals.listener.onLoaded();
  refusals.listener.onExit(end);
  expect(onRefused).toHaveBeenCalledTimes(times);
});
