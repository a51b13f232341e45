import type { Client } from 'pg';
import type { Login } from '../shared/sql/login.ts';
import type { NpmPackage } from '../toolkit.ts';

export const PG: NpmPackage = { name: 'pg', version: '8.23.1', oldest: '8.0.3' };

/** The connection timeout in ms. It is generous for a local network. */
const CONNECT_TIMEOUT = 3_000;

/** Connects to one server, without retries. */
export async function connect(address: string, login?: Login): Promise<Client> {
  const { default: pg } = await import('pg');
  const client = new pg.Client({
    host: address,
    port: 5432,
    user: 'postgres',
    // Patroni requires a password. A single server uses `trust` authentication and ignores it.
    password: 'momus',
    database: 'postgres',
    connectionTimeoutMillis: CONNECT_TIMEOUT,
    keepAlive: true,
    ...login,
  });
  // Ignore connection-level error events: each query reports its own error.
  client.on('error', () => {});
  await client.connect();
  return client;
}
