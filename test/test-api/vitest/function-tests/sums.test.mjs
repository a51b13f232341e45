import { test } from 'momus/test';
import { beforeEach, describe, expect, it } from 'vitest';

let begun = 0;

describe('sums', () => {
  beforeEach(() => {
    begun++;
  });

  it('is an ordinary test', () => expect(begun).toBe(1));

  // The first draws 1.
  test.each(2)('add up', async ({ random, sleep }) => {
    await sleep('30 min');
    expect({ begun, drawn: random(2) }).toEqual({ begun: 1, drawn: 0 });
  });
});
