import assert from 'node:assert/strict';
import { test } from 'momus/test';
import get from './patched.mjs';

test.each(50)('each request has an answer or an error', async ({ host, faults, sleep }) => {
  await host('server').start('server.mjs');
  let ended = 0;
  const ask = () => get.concat('http://server:3000', () => ended++ < 39 && ask());
  host('client').run(ask);
  await faults({ for: '20 s', reconnect: ['client'] });

  await sleep('5 min');
  assert.equal(ended, 40);
});
