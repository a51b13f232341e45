import { test } from 'momus/test';

test('wrapper', async ({ host, record }) => {
  await record(
    'run',
    null,
    async () => (await host('box').run('sh', '-c', 'sh wrapper.sh || echo failed')).stdout,
  );
});
