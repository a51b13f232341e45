import assert from 'node:assert/strict';
import { test } from 'momus/test';

test.each(100)('a download is whole, or it fails', async ({ host, faults }) => {
  await host('server').start('server.mjs');
  const download = async () => {
    for (let n = 0; n < 5; n++) {
      const { stdout } = await host('client').run('perl', 'download.pl');
      assert.match(stdout, /^(1000000|failed)$/);
    }
  };
  await Promise.all([faults({ for: '10 s', kill: ['server'], reconnect: ['client'] }), download()]);
});
