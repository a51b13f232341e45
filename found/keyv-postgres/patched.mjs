import KeyvPostgres from '@keyv/postgres';
import pg from 'pg';

/** The store with one change: errors of its pool are passed on. */
export class Store extends KeyvPostgres {
  async connect() {
    const pool = new pg.Pool({ connectionString: this.opts.uri });
    pool.on('error', (error) => this.emit('error', error));
    return async (sql, values) => (await pool.query(sql, values)).rows;
  }
}
