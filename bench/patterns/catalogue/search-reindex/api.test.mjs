import { test } from 'momus/test';
import { accept, mock, same, send, start } from '../_kit/client.mjs';

const env = { VARIANT: process.env.VARIANT ?? 'buggy' };

test('search-reindex', { accept }, async ({ host, sleep }) => {
  await mock(host('search'), () => ({ result: 'updated' }));
  await start(host, ['postgres'], env);
  await send(200, 'PATCH /products/1', { title: 'Steel kettle' });
  await sleep('1 s');
  await send(200, 'PATCH /products/1', { cents: 3400 });
  await sleep('1 s');
  const { title, cents } = await send(200, 'GET /products/1');
  same({ title, cents }, { title: 'Steel kettle', cents: 3400 });
});
