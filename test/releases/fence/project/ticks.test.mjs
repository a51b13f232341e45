import { test } from 'momus/test';

test('ticks', async ({ host, record }) => {
  await record('run', null, async () => (await host('box').run('./ticks')).stdout);
});
