// A shared client program for 0.7.0.
import { createInterface } from 'node:readline';
import { call } from './gossip-client.mjs';

createInterface({ input: process.stdin }).on('line', async (line) => {
  const { id, address, f, value } = JSON.parse(line);
  const response = await call({ address }, { f, value }).catch(() => ({ type: 'info', error: 'no-response' }));
  console.log(JSON.stringify({ id, ...response }));
});
