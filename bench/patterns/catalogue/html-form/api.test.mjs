import { test } from 'momus/test';
import { accept, same, start } from '../_kit/client.mjs';

const env = { VARIANT: process.env.VARIANT ?? 'buggy' };

test('html-form', { accept }, async ({ host }) => {
  await start(host, [], env);
  const form = await fetch('http://api:3000/book');
  const [, csrf] = /name="csrf" value="(.*?)"/.exec(await form.text());
  const headers = { cookie: form.headers.get('set-cookie') };
  const page = await fetch('http://api:3000/book', { method: 'POST', headers, body: new URLSearchParams({ csrf, name: 'ann' }) });
  same((await page.text()).includes('<li>ann</li>'), true);
});
