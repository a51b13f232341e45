import { test } from 'momus/test';
import { accept, mock, same, send, start } from '../_kit/client.mjs';

const env = { VARIANT: process.env.VARIANT ?? 'buggy' };

test('render-slot', { accept }, async ({ host }) => {
  await mock(host('renderer'), ({ markdown }) => ({ html: `<p>${markdown}</p>` }));
  await start(host, [], env);
  const account = { 'x-account': 'acme' };
  same((await send(200, 'POST /previews', { markdown: 'Hello' }, account)).html, '<p>Hello</p>');
  same((await send(200, 'POST /previews', { markdown: 'Goodbye' }, account)).html, '<p>Goodbye</p>');
});
