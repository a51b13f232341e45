import assert from 'node:assert/strict';
import { test } from 'momus/test';

test('services reach those with whom they share a network', { world: 'linux' }, async (tools) => {
  const { compose, host, network } = tools;
  const { db } = await compose('compose.yaml');
  const reached = async (from, ...names) => (await fetch(`http://${from}/${names.join('/')}`)).text();

  const names = ['web', 'api', 'shop', 'inner', 'db', db.address];
  assert.equal(await reached('web', ...names), 'web api api nobody nobody nobody');
  assert.equal(await reached('api', ...names), 'web api api api db db');
  assert.equal(await reached('db', ...names), 'nobody api nobody api db db');
  assert.equal(await reached('alone', ...names, 'alone'), `${'nobody '.repeat(6)}alone`);

  // Who shares the network of another is on its host, for better or worse.
  assert.equal(await reached('db:81', 'localhost', 'localhost:81', 'api', 'web'), 'db db api nobody');
  assert.equal(await reached('api', 'db:81', 'beside-db:81'), 'db nobody');
  await host('db').kill();
  assert.equal(await reached('api', 'db', 'db:81'), 'nobody nobody');
  await host('db').restart();
  assert.equal(await reached('api', 'db', 'db:81'), 'db db');

  await network.cut('api', 'db');
  assert.equal(await reached('api', 'web', 'db'), 'web nobody');
  await network.heal();
  assert.equal(await reached('api', 'web', 'db'), 'web db');
});
