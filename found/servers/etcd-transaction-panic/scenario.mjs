import assert from 'node:assert/strict';
import { sleep } from 'momus/test';
import { call, startCluster } from '../etcd-snapshot/cluster.mjs';

/** Sends an invalid transaction, which deletes a range and then updates a key in that range. */
export async function deleteThenUpdate(rangeEnd) {
  await startCluster();
  await sleep('3 s');
  const key = btoa('c');
  await call('a', 'kv/put', { key });
  const success = [
    { request_delete_range: { key: btoa('b'), range_end: btoa(rangeEnd) } },
    { request_put: { key, ignore_lease: true } },
  ];
  await assert.rejects(call('a', 'kv/txn', { success }), /duplicate key/);
}
