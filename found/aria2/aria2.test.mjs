import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'momus/test';

test.each(50)('the same command resumes a download', async ({ host, faults }) => {
  await host('server').start('server.mjs');
  const client = host('client');
  const download = () =>
    client.run(
      'aria2c',
      '--console-log-level=error',
      '--download-result=hide',
      '--continue',
      'http://server:3000/data',
    );
  await Promise.allSettled([download(), faults({ for: '5 s', 'disk:kinds=enospc': ['client'] })]);

  await download();
  const file = client.run(() => readFileSync('data'));
  assert.ok(file.equals(Buffer.alloc(4_000_000, 'apples and pears, ')));
});
