import { test } from 'momus/test';

test('loader', async ({ host, record }) => {
  await record('size', null, async () => (await host('box').run('./loader')).stdout);
});
