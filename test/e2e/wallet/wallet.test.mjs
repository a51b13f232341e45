import { counter } from 'momus/checkers';
import { test } from 'momus/test';

test.each(5)('no update is lost', async ({ host, record, check, random, sleep }) => {
  await host('db').start('postgres');
  await host('api').start('wallet.mjs');

  const ask = async (method) => Number(await (await fetch('http://api:3000/', { method })).text());
  const deposit = async () => {
    for (let i = 0; i < 5; i++) {
      await record('add', 1, async () => void (await ask('POST')));
      await sleep(random(10));
    }
  };
  await Promise.all([host('phone').run(deposit), host('laptop').run(deposit)]);

  await record('read', null, () => ask('GET'));
  await check(counter());
});
