import assert from 'node:assert/strict';
import { host, sleep } from 'momus/test';
import { add, read, startProviders } from '../openldap/providers.mjs';

async function restart(...nodes) {
  for (const node of nodes) await host(node).restart();
  await sleep('5 s');
}

/** Fails over to b, kills b after its first write, and later fails back. Only one provider is written at a time. */
export async function killAfterFirstWrite({ config }) {
  await startProviders(config);
  await host('a').kill();
  await add('b', 'ann');
  await host('b').kill();
  await restart('b', 'a');
  await add('b', 'bob');
  await sleep('5 s');

  await host('b').kill();
  await add('a', 'cy');
  await restart('b');
  const entries = [await read('a', 'ann'), await read('b', 'ann')];
  assert.ok(entries.includes('sn: old'), 'both providers lack an acknowledged entry');
  assert.equal(entries[0], entries[1]);
}
