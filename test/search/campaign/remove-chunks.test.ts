import { expect, test } from 'vitest';
import { removeChunks } from '../../../src/search/native/remove-chunks.ts';

const ITEMS = Array.from({ length: 300 }, (_, i) => i);

async function shrunk(fails: (items: readonly number[]) => boolean, lanes: number, limit = Infinity) {
  let trials = 0;
  const fail = async (candidates: readonly (readonly number[])[]) => {
    trials += candidates.length;
    return candidates.map(fails);
  };
  return { kept: await removeChunks(ITEMS, { lanes, fail, isOver: () => trials >= limit }), trials };
}

test.each([1, 4])('keeps only the needed items, in few trials on %i lanes', async (lanes) => {
  for (const needed of [[], [0], [299], [7, 140, 141, 260]]) {
    const { kept, trials } = await shrunk((items) => needed.every((one) => items.includes(one)), lanes);
    expect(kept).toEqual(needed);
    expect(trials).toBeLessThan(100);
  }
});

test('does not combine removals that succeed only separately', async () => {
  expect((await shrunk((items) => items.some((one) => one % 100 === 5), 4)).kept).toEqual([5]);
});

test('returns a failing list when the time is over', async () => {
  const { kept, trials } = await shrunk((items) => items.includes(7), 4, 1);
  expect([kept, trials]).toEqual([ITEMS.slice(0, 75), 5]);
});
