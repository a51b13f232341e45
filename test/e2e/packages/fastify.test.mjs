import { set } from 'momus/checkers';
import { test } from 'momus/test';
import { request } from 'undici';

async function ask(path, method) {
  const options = { method, headersTimeout: 1000, bodyTimeout: 1000 };
  const { statusCode, body } = await request(`http://api:3000/items${path}`, options);
  if (statusCode !== 200) throw new Error(`status ${statusCode}`);
  return body.json();
}

test.each(5)(
  'fastify and undici: what was acknowledged is there after the server was killed',
  async (tools) => {
    const { host, faults, sleep, random, record, check } = tools;
    await host('api').start('programs/fastify.mjs');
    const clients = ['ann', 'bob'].map((name) =>
      host(name).run(async () => {
        for (let n = 0; n < 15; n++) {
          await record('add', `${name}${n}`, async (item) => void (await ask(`/${item}`, 'PUT')));
          await sleep(random(800));
        }
      }),
    );
    await Promise.all([faults({ for: '8 s', kill: ['api'], reconnect: ['ann', 'bob'] }), ...clients]);
    await sleep('5 s');
    await record('read', null, () => ask('', 'GET'));
    await check(set());
  },
);
