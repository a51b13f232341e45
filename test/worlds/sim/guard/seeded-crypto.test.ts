import * as nodeCrypto from 'node:crypto';
import { randomBytes, randomInt, randomUUID } from 'node:crypto';
import { expect, test } from 'vitest';
import { SECOND } from '../../../../src/core/world/nanos.ts';
import { randomOf, type Seed } from '../../../../src/core/world/random.ts';
import { guardThread } from '../../../../src/worlds/sim/guard/guard-thread.ts';
import { inWorld, sleep, toyWorld } from '../toy.ts';

guardThread();

const getRandomValues = crypto.getRandomValues.bind(crypto);

const DRAWS: Readonly<Record<string, () => unknown>> = {
  randomUUID: () => randomUUID(),
  'crypto.randomUUID': () => crypto.randomUUID(),
  randomBytes: () => randomBytes(13).toString('hex'),
  'randomBytes with a callback': () =>
    new Promise((resolve) => randomBytes(13, (_, bytes) => resolve(bytes.toString('hex')))),
  randomInt: () => Array.from({ length: 20 }, () => randomInt(1, 2 ** 40)),
  'randomInt with a callback': () => new Promise((resolve) => randomInt(2 ** 40, (_, n) => resolve(n))),
  randomFillSync: () => [...nodeCrypto.randomFillSync(new Uint16Array(8), 2, 5)],
  randomFill: () =>
    new Promise((resolve) => nodeCrypto.randomFill(new Uint8Array(8), 1, (_, bytes) => resolve([...bytes]))),
  getRandomValues: () => [...getRandomValues(new Uint32Array(5))],
  'webcrypto.getRandomValues': () => [...nodeCrypto.webcrypto.getRandomValues(new Uint8Array(9))],
  'getRandomValues of the module': () => [...nodeCrypto.getRandomValues(new Uint8Array(9))],
};

/** What a node draws twice, one request after the other. */
async function drawn(seed: Seed, draw: () => unknown): Promise<readonly unknown[]> {
  const { world, request } = toyWorld(
    1,
    (context) => ({ onRequest: async (id) => context.reply(id, await draw()) }),
    { random: randomOf(seed) },
  );
  return inWorld(world, async () => [await request('n1', null), await request('n1', null)]);
}

for (const [name, draw] of Object.entries(DRAWS)) {
  test(`${name} follows from the seed`, async () => {
    const [first, second] = await drawn(1, draw);
    expect(second).not.toEqual(first);
    expect(await drawn(1, draw)).toEqual([first, second]);
    expect(await drawn(2, draw)).not.toEqual([first, second]);
  });
}

test('answers are of the kind that the original gives', async () => {
  const answers = await drawn(3, () => ({
    uuid: randomUUID(),
    dice: Array.from({ length: 200 }, () => randomInt(6)),
    part: [...nodeCrypto.randomFillSync(new Uint16Array(6), 2, 3)],
  }));
  for (const { uuid, dice, part } of answers as { uuid: string; dice: number[]; part: number[] }[]) {
    expect(uuid).toMatch(/^[\da-f]{8}-[\da-f]{4}-4[\da-f]{3}-[89ab][\da-f]{3}-[\da-f]{12}$/);
    expect(new Set(dice)).toEqual(new Set([0, 1, 2, 3, 4, 5]));
    expect([part[0], part[1], part[5]]).toEqual([0, 0, 0]);
    expect(part.slice(2, 5).some((n) => n > 255)).toBe(true);
  }
});

test('a wrong argument is refused as ever', async () => {
  const { world } = toyWorld(1, () => ({}));
  await expect(inWorld(world, async () => randomBytes(-1))).rejects.toThrow(RangeError);
});

test('outside simulations chance is real', async () => {
  const { world } = toyWorld(1, () => ({}));
  await inWorld(world, () => sleep(world, SECOND));
  expect(new Set(Array.from({ length: 50 }, () => randomUUID())).size).toBe(50);
  expect(randomBytes(16)).not.toEqual(randomBytes(16));
});
