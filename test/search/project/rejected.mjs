import { test } from 'momus/test';

const SUITE = `
const server = require('node:http').createServer((_, response) => {
  require('node:fs').appendFileSync('attempts', '.');
  response.writeHead(500).end();
});
server.listen(80, async () => {
  await (await fetch('http://localhost/orders', { method: 'POST' })).text();
  console.log('DATABASE_URL is not set');
  process.exit(1);
});`;

test('suite', { interleave: true }, ({ host }) => host('ci').run('node', '-e', SUITE));
