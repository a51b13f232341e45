import { test } from 'momus/test';

test('polls', async ({ host, record }) => {
  await record('run', null, async () => (await host('box').run('./polls')).stdout);
});
