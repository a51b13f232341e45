import assert from 'node:assert/strict';
import { network, sleep } from 'momus/test';
import { add, change, modify, read, startProviders } from './providers.mjs';

/** Changes one entry on both providers during a short partition, and compares them a minute later. */
export async function changeOnBothProviders({ deletes }) {
  await startProviders('slapd.conf');
  await add('a', 'ann');
  await sleep('1 s');
  assert.equal(await read('b', 'ann'), 'sn: old');

  await network.cut('a', 'b');
  await modify('a', 'ann', 'new');
  await (deletes ? change('b', 'dn: cn=ann,o=test', 'changetype: delete') : modify('b', 'ann', 'newer'));
  await network.heal();

  await sleep('60 s');
  const [a, b] = [await read('a', 'ann'), await read('b', 'ann')];
  assert.ok(a === b, `the providers differ: a has "${a}", and b has "${b}"`);
}
