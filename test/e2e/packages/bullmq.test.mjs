import assert from 'node:assert/strict';
import { Queue } from 'bullmq';
import { test } from 'momus/test';

const connection = { host: 'redis', maxRetriesPerRequest: null };

test.each(5)('bullmq and ioredis: each job is done though workers are killed', async (tools) => {
  const { host, faults, sleep, random } = tools;
  await host('redis').start('redis');
  const workers = ['worker1', 'worker2'];
  for (const worker of workers) await host(worker).start('programs/bullmq.mjs');
  const queue = host('shop').run(() => new Queue('orders', { connection }));
  queue.on('error', () => {});
  const orders = async () => {
    for (let n = 0; n < 20; n++) {
      await queue.add('order', { n }, { jobId: `order-${n}`, attempts: 10, delay: random(500) });
      await sleep(random(500));
    }
  };
  await Promise.all([faults({ for: '8 s', kill: workers, reconnect: workers }), orders()]);
  await sleep('120 s');
  assert.deepEqual(await queue.getJobCounts('completed', 'failed', 'active', 'waiting', 'delayed'), {
    ...{ completed: 20, failed: 0, active: 0, waiting: 0, delayed: 0 },
  });
});
