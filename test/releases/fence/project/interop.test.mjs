import { test } from 'momus/test';

test('interop', async ({ host, record }) => {
  await record('import', null, async () => (await host('box').run('interop/main.ts')).stdout);
});
