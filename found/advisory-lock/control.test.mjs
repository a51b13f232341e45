import assert from 'node:assert/strict';
import { test } from 'momus/test';

const mayEnd = [
  { says: /ECONNRESET|Connection terminated/, because: 'a job must end when it loses its lock' },
];

test.each(50)('in one process: one job runs at a time', { mayEnd }, async ({ host, faults, sleep }) => {
  await host('db').start('postgres');
  const worker = host('worker');
  await worker.start('control-cron.mjs');
  await faults({ for: '20 s', 'reconnect:interval=8s': 'worker/db' });
  await sleep('30 s');

  assert.match(worker.output, /^alone/m);
  assert.doesNotMatch(worker.output, /not alone/);
});
