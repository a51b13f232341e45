import { test } from 'momus/test';

test('integers', async ({ host }) => {
  await host('box').run('integers.mjs');
});
