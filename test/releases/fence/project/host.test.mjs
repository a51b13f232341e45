import { test } from 'momus/test';

test('host', async ({ host, record }) => {
  const probe = () => host('box').run('./probe', 'exists', '/_/_/_/project');
  await record('exists', null, () =>
    probe().then(
      () => true,
      () => false,
    ),
  );
});
