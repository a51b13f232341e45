import assert from 'node:assert/strict';
import { credentials, makeGenericClientConstructor } from '@grpc/grpc-js';
import { test } from 'momus/test';
import { counter } from './programs/grpc-service.mjs';

const Client = makeGenericClientConstructor(counter, 'counter');
const join = () => new Client('server:50051', credentials.createInsecure());

/** Until it is answered. */
const add = (client, id) =>
  new Promise((resolve) => {
    const ask = () =>
      client.add(id, { deadline: Date.now() + 1000 }, (error, total) =>
        error ? setTimeout(ask, 200) : resolve(total),
      );
    ask();
  });

test.each(5)('grpc-js: calls that are repeated until they are answered count once', async (tools) => {
  const { host, faults } = tools;
  await host('server').start('programs/grpc.mjs');
  const names = ['ann', 'bob'];
  const calls = names.map(async (name) => {
    const client = host(name).run(join);
    for (let n = 0; n < 10; n++) await add(client, `${name}${n}`);
    return client;
  });
  const [, ann] = await Promise.all([faults({ for: '8 s', reconnect: names }), ...calls]);
  assert.equal(await add(ann, 'ann0'), 20);
});
