import { test } from 'momus/test';

test('handler', async ({ host, record }) => {
  await record('run', null, () =>
    host('box')
      .run('./handler')
      .then(
        ({ stdout }) => stdout,
        () => 'crashed',
      ),
  );
});
