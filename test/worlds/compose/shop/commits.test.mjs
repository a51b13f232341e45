import assert from 'node:assert/strict';
import { test } from 'momus/test';

test('what was acknowledged survives the death of the database', async ({ compose }) => {
  // COMMIT=off has PostgreSQL answer before it has written anything.
  const { db } = await compose('compose.yaml', { env: { CACHE: 'off' } });
  const ask = async (how) => (await fetch('http://api:8080/apple', how)).text();

  for (const price of ['1', '2', '3', '4', '5']) {
    await ask({ method: 'PUT', body: price });
    await db.restart();
    assert.equal(await ask(), price);
  }
});
