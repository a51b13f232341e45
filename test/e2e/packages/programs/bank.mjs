import express from 'express';
import pg from 'pg';

// An account in PostgreSQL. With `wrong` the program computes the new balance itself, and so loses deposits that come at once.
const [, , way] = process.argv;
const db = new pg.Pool({ host: 'db', user: 'postgres', database: 'postgres', connectionTimeoutMillis: 1000 });
db.on('error', () => {});
await db.query('CREATE TABLE IF NOT EXISTS account (id int PRIMARY KEY, balance int NOT NULL)');
await db.query('INSERT INTO account VALUES (1, 0) ON CONFLICT DO NOTHING');

const balance = async () => (await db.query('SELECT balance FROM account WHERE id = 1')).rows[0].balance;
const app = express();
app.get('/balance', async (_, response) => void response.json(await balance()));
app.post('/deposit', async (_, response) => {
  if (way === 'wrong')
    await db.query('UPDATE account SET balance = $1 WHERE id = 1', [(await balance()) + 1]);
  else await db.query('UPDATE account SET balance = balance + 1 WHERE id = 1');
  response.json({});
});
app.listen(3000);
