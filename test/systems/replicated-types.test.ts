// @module-tag slow
// @module-tag randomized
import { expect, test } from 'vitest';
import { SECOND } from '../../src/core/world/nanos.ts';
import { seeds } from '../effort.ts';
import { findings, run } from './run.ts';

/** Each mistake, and the anomalies of which one must come to light. */
const FOUND: Readonly<Record<string, Readonly<Record<string, RegExp>>>> = {
  'g-counter': { 'merge-adds': /wrong-sum/, 'one-sum': /wrong-sum/ },
  'pn-counter': { 'decrements-in-place': /wrong-sum/ },
  'g-set': { 'larger-wins': /lost|divergence/ },
  'or-set': { 'remove-wins': /lost/, 'tags-not-unique': /lost/, 'tombstones-collected': /resurrected/ },
  'op-map': { 'fifo-only': /resurrected/, 'no-retry': /undelivered/, 'replaces-all': /lost|divergence/ },
  rga: {
    'siblings-unordered': /divergence|list-order/,
    'ids-not-unique': /lost/,
    'tombstones-collected': /divergence|list-order/,
  },
  'collab-text': { 'insert-ties': /divergence|list-order/, 'no-dedupe': /duplicated/ },
  'lww-register': { 'ties-unbroken': /arbitration|divergence/, 'clock-not-merged': /resurrected/ },
};
const SYSTEMS = Object.keys(FOUND);

test.each(SYSTEMS)('%s, the right one, is never accused', async (system) => {
  for (const seed of seeds(1)) {
    const outcome = await run({ system, seed, timeLimit: 6 * SECOND });
    expect(findings(outcome)).toEqual({ anomalies: [], vacuous: [] });
  }
});
