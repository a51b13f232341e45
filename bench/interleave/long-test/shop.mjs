// A correct service with five kinds of request.
import { createServer } from 'node:http';
import { json } from 'node:stream/consumers';
import pg from 'pg';

const pool = new pg.Pool({ host: 'db', user: 'postgres' }).on('error', () => {});
await pool.query(`CREATE TABLE customers (name text PRIMARY KEY, city text);
  CREATE TABLE orders (reference text PRIMARY KEY, customer text REFERENCES customers, state text DEFAULT 'open')`);

const STATEMENTS = {
  'POST /customers': 'INSERT INTO customers (name) VALUES ($1) ON CONFLICT DO NOTHING RETURNING *',
  'PUT /customers': 'UPDATE customers SET city = $2 WHERE name = $1 RETURNING *',
  'POST /orders':
    'INSERT INTO orders (customer, reference) VALUES ($1, $2) ON CONFLICT DO NOTHING RETURNING *',
  'POST /payments': "UPDATE orders SET state = 'paid' WHERE customer = $1 AND state = 'open' RETURNING *",
  'GET /orders': 'SELECT * FROM orders WHERE customer = $1 ORDER BY reference',
};

createServer(async (request, response) => {
  const { pathname, searchParams } = new URL(request.url, 'http://shop');
  const customer = searchParams.get('customer');
  try {
    const values = request.method === 'GET' ? [] : await json(request);
    if (
      pathname !== '/customers' &&
      (await pool.query('SELECT FROM customers WHERE name = $1', [customer])).rowCount === 0
    )
      return response.writeHead(404).end();
    const { rows } = await pool.query(STATEMENTS[`${request.method} ${pathname}`], [customer, ...values]);
    response.writeHead(rows.length === 0 && request.method !== 'GET' ? 409 : 200).end(JSON.stringify(rows));
  } catch {
    response.writeHead(503).end();
  }
}).listen(3000);
