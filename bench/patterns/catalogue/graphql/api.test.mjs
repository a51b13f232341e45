import { test } from 'momus/test';
import { accept, same, send, start } from '../_kit/client.mjs';

const env = { VARIANT: process.env.VARIANT ?? 'buggy' };

test('graphql', { accept }, async ({ host }) => {
  await start(host, ['redis'], env);
  await send(200, 'POST /graphql', { query: 'mutation { buy { stock userErrors { code } } }' });
  same(await send(200, 'POST /graphql', { query: '{ stock }' }), { data: { stock: 4 } });
});
