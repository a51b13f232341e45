import { test } from 'momus/test';

test('coins', async ({ random, sleep, always, sometimes }) => {
  let heads = 0;
  while (heads < 3 && random() < 0.5) {
    sometimes('three heads', ++heads === 3, heads);
    await sleep(10);
  }
  always('fewer than three heads', heads < 3);
});
