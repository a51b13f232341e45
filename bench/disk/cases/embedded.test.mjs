// Embedded databases lose power twice per seed, in the middle of a stream of transactions. `store` is built from store.c.
import assert from 'node:assert/strict';
import { test } from 'momus/test';

/**
 * The number of acknowledged transactions that each backend may roll back. With a rollback journal, `synchronous=FULL` does not sync
 * the journal's removal, which SQLite documents: https://www.sqlite.org/pragma.html#pragma_synchronous
 */
const MAY_LOSE = {
  'sqlite-delete': 1,
  'sqlite-extra': 0,
  'sqlite-wal': 0,
  'sqlite-off': 0,
  lmdb: 0,
  'lmdb-writemap': 0,
  'lmdb-nosync': 0,
};

for (const [backend, mayLose] of Object.entries(MAY_LOSE))
  test(`${backend} recovers`, async ({ host, random, sleep }) => {
    const db = host('db');
    const lastOf = ({ stdout }) => Number(stdout.trim().split('\n').at(-1));
    await db.run('./store', backend, 'check');
    await db.run('sync');
    for (let round = 0; round < 2; round++) {
      const writer = db.run('./store', backend, 'write').catch((error) => error);
      await sleep(4 + random(12_000) / 1000);
      await db.losePower('subset');
      const killed = await writer;
      assert.equal(killed.exitCode, null, killed.stderr);
      await db.restart();
      const recovered = lastOf(await db.run('./store', backend, 'check'));
      assert.ok(
        recovered >= lastOf(killed) - mayLose,
        `acknowledged ${lastOf(killed)}, recovered ${recovered}`,
      );
    }
  });
