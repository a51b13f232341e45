// Each bidder in an auction states a maximum, and the price is one increment above the second-highest maximum. A bid locks
// the auction, is recorded, and queues a notification for the outbid leader. The buggy service does not lock the auction,
// so a lower maximum can replace a higher one.
// set: third
// variants: buggy=race correct
import { buggy, every, post, refuse, reply, serve } from '../_kit/http.mjs';
import { migrate, sql, transaction } from '../_kit/pg.mjs';

await migrate(`CREATE TABLE auctions (id int PRIMARY KEY, title text, price int NOT NULL, leader text, leader_max int,
    bid_count int NOT NULL DEFAULT 0, ends_at timestamptz NOT NULL, updated_at timestamptz DEFAULT now());
  CREATE TABLE bids (id bigserial PRIMARY KEY, auction_id int REFERENCES auctions, bidder text, max_cents int, price_after int, leads boolean,
    placed_at timestamptz DEFAULT now(), UNIQUE (auction_id, bidder, max_cents));
  CREATE TABLE notifications (id uuid PRIMARY KEY DEFAULT gen_random_uuid(), recipient text, auction_id int, price int,
    created_at timestamptz DEFAULT now(), sent_at timestamptz);
  INSERT INTO auctions (id, title, price, ends_at) VALUES (1, 'Brass sextant', 1000, now() + interval '7 days')`);
const INCREMENT = 100;
function resolveBid({ price, leader, leader_max: leaderMax }, bidder, max) {
  if (!leader || leader === bidder) return { price, leader: bidder, leaderMax: Math.max(max, leaderMax ?? 0) };
  if (max > leaderMax) return { price: Math.min(max, leaderMax + INCREMENT), leader: bidder, leaderMax: max };
  return { price: Math.min(leaderMax, max + INCREMENT), leader, leaderMax };
}
every(5_000, () => transaction(async (sql) => {
  for (const note of await sql('SELECT * FROM notifications WHERE sent_at IS NULL ORDER BY created_at LIMIT 20 FOR UPDATE SKIP LOCKED')) {
    await post('http://push/messages', { to: note.recipient, template: 'outbid', auction: note.auction_id, price: note.price }, { 'idempotency-key': note.id });
    await sql('UPDATE notifications SET sent_at = now() WHERE id = $1', note.id);
  }
}));
const receipt = (bid) => reply(201, { id: bid.id, price: bid.price_after, leads: bid.leads, placedAt: bid.placed_at });
serve({
  'POST /auctions/:id/bids': ({ id, bidder, max }) => transaction(async (sql) => {
    if (!bidder || !Number.isInteger(max)) refuse(400, 'invalid bid');
    const [auction] = await sql(`SELECT *, ends_at <= now() AS ended FROM auctions WHERE id = $1 ${buggy ? '' : 'FOR UPDATE'}`, id);
    if (!auction) refuse(404, 'not found');
    // The same maximum from the same bidder is a retry.
    const [earlier] = await sql('SELECT * FROM bids WHERE auction_id = $1 AND bidder = $2 AND max_cents = $3', id, bidder, max);
    if (earlier) return receipt(earlier);
    if (auction.ended) refuse(409, 'the auction has ended');
    if (max < auction.price + (auction.leader ? INCREMENT : 0)) refuse(409, 'the bid is too low');
    const { price, leader, leaderMax } = resolveBid(auction, bidder, max);
    await sql('UPDATE auctions SET price = $2, leader = $3, leader_max = $4, bid_count = bid_count + 1, updated_at = now() WHERE id = $1', id, price, leader, leaderMax);
    const [bid] = await sql('INSERT INTO bids (auction_id, bidder, max_cents, price_after, leads) VALUES ($1, $2, $3, $4, $5) RETURNING *', id, bidder, max, price, leader === bidder);
    if (auction.leader && auction.leader !== leader) await sql('INSERT INTO notifications (recipient, auction_id, price) VALUES ($1, $2, $3)', auction.leader, id, price);
    return receipt(bid);
  }),
  'GET /auctions/:id': async ({ id }) => (await sql('SELECT title, price, leader, bid_count AS bids, ends_at FROM auctions WHERE id = $1', id))[0] ?? refuse(404, 'not found'),
});
