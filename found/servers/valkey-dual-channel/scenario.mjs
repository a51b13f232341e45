import assert from 'node:assert/strict';
import { host, sleep } from 'momus/test';
import { send } from '../redis-waitaof/client.mjs';

/** Starts a replica of a primary that has a hash field with an expiry. */
export async function replicateExpiringField(dualChannel) {
  const settings = ['--protected-mode', 'no', '--dual-channel-replication-enabled', dualChannel];
  await host('db').start('valkey-server', ...settings, '--repl-diskless-sync-delay', '0');
  await send('HSET session token abc', 'HEXPIRE session 3600 FIELDS 1 token');
  await host('replica').start('valkey-server', ...settings, '--replicaof', 'db', '6379');
  await sleep('10 s');
  assert.equal(await send('SET marker 1', 'WAIT 1 5000'), 1, 'the replica never finishes its sync');
}
