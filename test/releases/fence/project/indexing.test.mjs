import { createServer } from 'node:http';
import { test } from 'momus/test';

// The service loses an update, and sends two versions of one document to an index.
test('indexing', async ({ host }) => {
  await host('index').run(() => createServer((_, response) => response.end()).listen(80));
  await host('api').start('indexing-service.mjs');
  await (await fetch('http://api/count', { method: 'POST' })).text();
});
