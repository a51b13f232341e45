import assert from 'node:assert/strict';
import axios from 'axios';
import { test } from 'momus/test';

const api = axios.create({ baseURL: 'http://api:3000', timeout: 1000 });

async function insist(request, sleep) {
  for (;;) {
    try {
      return (await request()).data;
    } catch {
      await sleep('200 ms');
    }
  }
}

test.each(5)('express and axios: what is sent until it is answered counts once', async (tools) => {
  const { host, faults, sleep, random } = tools;
  await host('api').start('programs/express.mjs');
  const clients = ['ann', 'bob'].map((name) =>
    host(name).run(async () => {
      for (let n = 0; n < 10; n++) {
        await insist(() => api.post('/add', { id: `${name}${n}`, amount: 1 }), sleep);
        await sleep(random(1000));
      }
    }),
  );
  await Promise.all([faults({ for: '8 s', reconnect: true, partition: true }), ...clients]);
  assert.deepEqual(await insist(() => api.get('/total'), sleep), { total: 20 });
});
