// To test your own service, replace shop.mjs and the requests below.
import { test } from 'momus/test';

const reserve = async (seat, buyer) =>
  (await fetch(`http://shop:3000/?seat=${seat}&buyer=${buyer}`, { method: 'POST' })).text();

test.each(10)('a night at the theatre', async ({ host, clients, always, sometimes }) => {
  await host('shop').start('shop.mjs');

  const buyers = new Map();
  await clients(10, { rate: 100, for: '5 s' }, async ({ client, random, record }) => {
    const seat = random(50);
    const answer = await record('reserve', seat, () => reserve(seat, client));
    sometimes('a seat is taken', answer === 'taken');
    if (answer !== 'yours') return;
    always('no seat is sold twice', !buyers.has(seat), { seat, buyers: [buyers.get(seat), client] });
    buyers.set(seat, client);
  });
});
