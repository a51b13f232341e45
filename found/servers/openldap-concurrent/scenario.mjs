import assert from 'node:assert/strict';
import { sleep } from 'momus/test';
import { add, modify, read, startProviders } from '../openldap/providers.mjs';

/** Modifies one entry on both providers, without any fault, and compares them after each round. */
export async function modifyOnBothProviders({ gap }) {
  await startProviders('../openldap/slapd.conf');
  await add('a', 'ann');
  await sleep('1 s');
  for (let round = 1; round <= 5; round++) {
    await Promise.all([
      modify('a', 'ann', `a${round}`),
      sleep(gap).then(() => modify('b', 'ann', `b${round}`)),
    ]);
    await sleep('60 s');
    const [a, b] = [await read('a', 'ann'), await read('b', 'ann')];
    assert.ok(a === b, `the providers differ: a has "${a}", and b has "${b}"`);
  }
}
