import assert from 'node:assert/strict';
import { Queue } from 'bullmq';
import { test } from 'momus/test';

test.each(50)('bullmq: no job vanishes', async ({ host, faults, sleep }) => {
  await host('redis').start('redis');
  host('worker').start('control-worker.mjs');
  const queue = new Queue('invoices', { connection: { host: 'redis' } });
  const add = async () => {
    for (let n = 0; n < 100; n++) await Promise.all([queue.add('send', { invoice: n }), sleep(100)]);
  };
  await Promise.all([faults({ for: '10 s', reconnect: 'worker/redis' }), add()]);
  // bullmq needs a lock expiry and two checks for stalled jobs to recover a job.
  await sleep('3 min');

  assert.equal(new Set(host('worker').output.match(/sent \d+/g)).size, 100);
});
