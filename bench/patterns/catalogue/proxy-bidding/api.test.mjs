import { test } from 'momus/test';
import { accept, mock, same, send, start } from '../_kit/client.mjs';

const env = { VARIANT: process.env.VARIANT ?? 'buggy' };

test('proxy-bidding', { accept }, async ({ host }) => {
  await mock(host('push'));
  await start(host, ['postgres'], env);
  await send(201, 'POST /auctions/1/bids', { bidder: 'ann', max: 2000 });
  await send(201, 'POST /auctions/1/bids', { bidder: 'ben', max: 3500 });
  const { leader, price, bids } = await send(200, 'GET /auctions/1');
  same({ leader, price, bids }, { leader: 'ben', price: 2100, bids: 2 });
});
