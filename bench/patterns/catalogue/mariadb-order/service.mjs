// An order takes one from the stock, in a MariaDB transaction. Only the correct one locks the row that it reads.
// variants: buggy=race correct
import { buggy, serve } from '../_kit/http.mjs';
import mariadb from 'mariadb';

const pool = mariadb.createPool({ host: 'db', user: 'root', database: 'shop', connectionLimit: 3, insertIdAsNumber: true });
await pool.query('CREATE TABLE IF NOT EXISTS orders (id int AUTO_INCREMENT PRIMARY KEY, item text)');
await pool.query('CREATE TABLE IF NOT EXISTS stock (count int) SELECT 5 AS count');
serve({
  'POST /orders': async () => {
    const db = await pool.getConnection();
    try {
      await db.beginTransaction();
      const [{ count }] = await db.query(`SELECT count FROM stock ${buggy ? '' : 'FOR UPDATE'}`);
      const { insertId } = await db.execute('INSERT INTO orders (item) VALUES (?)', ['tea']);
      await db.execute('UPDATE stock SET count = ?', [count - 1]);
      await db.commit();
      db.release();
      return { orderId: insertId, left: count - 1 };
    } catch (error) {
      db.destroy();
      throw error;
    }
  },
});
