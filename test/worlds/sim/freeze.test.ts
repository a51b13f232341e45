import { expect, test } from 'vitest';
import { freezeMessage } from '../../../src/worlds/sim/freeze.ts';

test('a message is frozen to its innermost part, however deep that is', () => {
  const innermost = { changed: false };
  let message: object = innermost;
  for (let i = 0; i < 50_000; i++) message = i % 2 === 0 ? [message] : { message };
  freezeMessage(message);
  expect(Object.isFrozen(innermost)).toBe(true);
});

test('neither holes without end nor a getter that throws bring down whoever sends them', () => {
  const sparse: unknown[] = [1];
  sparse[4e9] = 1;
  const refusing = {
    get part() {
      throw new Error('not now');
    },
  };
  for (const message of [sparse, refusing]) {
    freezeMessage(message);
    expect(Object.isFrozen(message)).toBe(true);
  }
});
