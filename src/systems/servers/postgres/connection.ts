import type { Client } from 'pg';
import type { Login } from '../shared/sql/login.ts';
import type { NpmPackage } from '../toolkit.ts';

export const PG: NpmPackage = { name: 'pg', version: '8.23.1', oldest: '8.0.3' };

/** How long a connection may take to come about (ms): within one network, an age. */
const CONNECT_TIMEOUT = 3_000;

/** An open connection to one server, without retries. */
export async function connect(address: string, login?: Login): Promise<Client> {
  const { default: pg } = await import('pg');
  const client = new pg.Client({
    host: address,
    port: 5432,
    user: 'postgres',
    // Patroni demands passwords; a single server trusts everybody in its network.
    password: 'momus',
    database: 'postgres',
    connectionTimeoutMillis: CONNECT_TIMEOUT,
    keepAlive: true,
    ...login,
  });
  // Each query reports its error itself.
  client.on('error', () => {});
  await client.connect();
  return client;
}
