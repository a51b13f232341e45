import assert from 'node:assert/strict';
import { faults, host, record, sleep } from 'momus/test';

const ROUNDS = 5;
const VALUE = 'x'.repeat(500);

/** In each round, writes keys until a commit fails, and writes more once the disk works again. */
export async function writeAfterFailedCommits({ reboots }) {
  const server = host('db');
  await server.start('bolt-kv');

  let count = 0;
  /** Returns whether all writes succeeded. */
  const putUntilError = async (limit) => {
    for (let n = 0; n < limit; n++) {
      await sleep('50 ms');
      if ((await record('put', `key-${++count}`, put)) === undefined) return false;
    }
    return true;
  };

  await putUntilError(10);
  for (let round = 0; round < ROUNDS; round++) {
    await Promise.all([
      faults({ for: '1 s', 'disk:kinds=eio,share=0.99,overlap=0,interval=100ms,duration=1s': ['db'] }),
      putUntilError(15),
    ]);
    if (reboots) {
      await server.losePower();
      await server.restart();
    }
    assert.ok(await putUntilError(5), 'a write failed on a healthy disk');
  }
}

async function put(key) {
  const response = await fetch(`http://db:8080/${key}`, {
    method: 'PUT',
    headers: { connection: 'close' },
    body: VALUE,
  });
  if (!response.ok) throw new Error(await response.text());
  return key;
}
