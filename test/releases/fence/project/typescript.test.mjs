import { test } from 'momus/test';

test('module format', async ({ host, record }) => {
  await record('module', null, async () => (await host('a').run('commonjs/main.ts')).stdout);
});
