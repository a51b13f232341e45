// PostgreSQL meets disk errors, and then loses power. With `data_sync_retry=on` it retries a failed fsync, as all versions did until 2018 ("fsyncgate").
import { setFull } from 'momus/checkers';
import { test } from 'momus/test';
import pg from 'pg';

async function sql(text) {
  const client = new pg.Client({
    host: 'db',
    user: 'postgres',
    connectionTimeoutMillis: 2000,
    query_timeout: 2000,
  });
  client.on('error', () => {});
  try {
    await client.connect();
    return (await client.query(text)).rows;
  } finally {
    client.end().catch(() => {});
  }
}

for (const retry of ['on', 'off'])
  test(`data_sync_retry=${retry}`, { fewSuccesses: true }, async ({
    host,
    clients,
    faults,
    record,
    check,
  }) => {
    await host('db').start('postgres', '-c', `data_sync_retry=${retry}`);
    // One row per page, so that no later insert rewrites a page that the disk dropped.
    await sql('CREATE TABLE t (n int, padding text) WITH (fillfactor = 10)');
    let last = 0;
    const insert = async (n) => void (await sql(`INSERT INTO t VALUES (${n}, repeat('x', 1500))`));
    await Promise.all([
      faults({ for: '3 s', 'disk:kinds=eio,eio=0.05,interval=300ms,duration=1s': ['db'] }),
      clients(2, { rate: 20, for: '3 s' }, ({ record, random }) =>
        random(2) === 0 ? sql('CHECKPOINT').catch(() => {}) : record('add', ++last, insert),
      ),
    ]);
    await host('db').losePower();
    await host('db').restart();
    await record('read', null, async () => (await sql('SELECT n FROM t')).map(({ n }) => n));
    await check(setFull());
  });
