import assert from 'node:assert/strict';
import { sql } from '../duckdb-sequence/client.mjs';

/** Converts local times in Tokyo to TIMESTAMPTZ, and compares the result before and after a crash. */
export function scenario({ checkpoint }) {
  return async ({ host }) => {
    const db = host('db');
    await db.start('python3', '../duckdb-sequence/server.py');
    await sql('app', "CREATE TABLE events AS SELECT TIMESTAMP '2026-01-01 09:00' AS happened");
    await sql('app', "SET TimeZone = 'Asia/Tokyo'");
    await sql('app', 'ALTER TABLE events ALTER happened TYPE TIMESTAMPTZ');
    if (checkpoint) await sql('app', 'CHECKPOINT');

    const read = () => sql('app', 'SELECT epoch(happened) FROM events');
    const committed = await read();
    await db.kill();
    await db.restart();
    assert.deepEqual(await read(), committed);
  };
}
