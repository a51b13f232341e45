// A shop on PostgreSQL. With the argument `fixed`, it uses transactions and an outbox.
import { randomUUID } from 'node:crypto';
import { createServer } from 'node:http';
import pg from 'pg';

const isFixed = process.argv[2] === 'fixed';
const pool = new pg.Pool({ host: 'db', user: 'postgres' }).on('error', () => {});
pool.on('connect', (client) => client.on('error', () => {}));
await pool.query(`
  create table if not exists orders (id serial primary key, token uuid, status text, created timestamptz default now());
  create table if not exists items (id serial primary key, order_id int, name text);
  create table if not exists outbox (order_id int)`);

const charge = (id, headers) =>
  fetch('http://payments/charges', { method: 'POST', headers, body: `{"order":${id}}` });

async function create() {
  const order = "insert into orders (token, status) values ($1, 'new') returning *";
  if (isFixed) {
    const both = `with o as (${order}), i as (insert into items (order_id, name) select id, 'tea' from o) select * from o`;
    return [201, (await pool.query(both, [randomUUID()])).rows[0]];
  }
  const [row] = (await pool.query(order, [randomUUID()])).rows;
  await pool.query("insert into items (order_id, name) values ($1, 'tea')", [row.id]);
  return [201, row];
}

async function pay(id) {
  if (isFixed) {
    const paid = "update orders set status = 'paid' where id = $1 and status = 'new' returning id";
    const { rowCount } = await pool.query(`with p as (${paid}) insert into outbox select id from p`, [id]);
    return [rowCount === 1 ? 200 : 409, {}];
  }
  const [{ status }] = (await pool.query('select status from orders where id = $1', [id])).rows;
  if (status !== 'new') return [409, {}];
  await charge(id);
  await pool.query("update orders set status = 'paid' where id = $1", [id]);
  return [200, {}];
}

async function read(id) {
  const items = '(select json_agg(items) from items where order_id = orders.id) as items';
  const [row] = (await pool.query(`select *, ${items} from orders where id = $1`, [id])).rows;
  return [row === undefined ? 404 : 200, row ?? {}];
}

async function sendOutbox() {
  for (const { order_id: id } of (await pool.query('select * from outbox')).rows) {
    await charge(id, { 'idempotency-key': `order-${id}` });
    await pool.query('delete from outbox where order_id = $1', [id]);
  }
}
if (isFixed) setInterval(() => sendOutbox().catch(() => {}), 20_000);

createServer(async ({ method, url }, response) => {
  const id = url.split('/')[2];
  const handled = method === 'GET' ? read(id) : id === undefined ? create() : pay(id);
  const [status, body] = await handled.catch(() => [500, {}]);
  response.writeHead(status).end(JSON.stringify(body));
}).listen(80);
