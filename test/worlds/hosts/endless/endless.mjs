import { test } from 'momus/test';

test('waits for a promise', async ({ host, sleep }) => {
  await host('api').start('server.cjs');
  await sleep('10 min');
  await new Promise(() => {});
});

test('polls', { timeLimit: '2 min' }, async ({ host, sleep }) => {
  await host('api').start('server.cjs');
  while ((await (await fetch('http://api:4000/')).text()) !== 'bye') await sleep('100 ms');
});

test('sleeps', async ({ sleep }) => {
  await sleep('3 h');
});

test('takes long', { timeLimit: '30 h' }, async ({ host, sleep }) => {
  host('api').run(() => sleep('20 h').then(() => host('api').kill()));
  await host('api').run(() => new Promise(() => {}));
});
