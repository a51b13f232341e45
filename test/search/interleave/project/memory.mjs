// Services that keep their state in memory. The argument names the handler of POST.
import { pbkdf2 } from 'node:crypto';
import { createServer } from 'node:http';
import { promisify } from 'node:util';

let count = 0;
const charge = (headers) => fetch('http://payments/charges', { method: 'POST', headers });

const HANDLERS = {
  count: () => ++count,
  async signUp() {
    if (count > 0) return 'taken';
    await promisify(pbkdf2)('password', 'salt', 1, 8, 'sha256');
    return ++count;
  },
  // The retry has no idempotency key, so a lost response makes it charge twice.
  async chargeWithBackoff() {
    if (count++ === 0) await charge().catch(() => setTimeout(charge, 90_000));
  },
  async quote() {
    count = Number(await (await charge()).text());
  },
  async chargeOnce() {
    await charge({ 'idempotency-key': 'order' });
  },
};

createServer(async (request, response) => {
  await request.toArray();
  if (request.url === '/deep') return response.end(`${'{"a":'.repeat(5_000)}${count}${'}'.repeat(5_000)}`);
  try {
    const isWrite = request.method === 'POST' && request.url !== '/paid';
    response.end(JSON.stringify((isWrite ? await HANDLERS[process.argv[2]]() : count) ?? null));
  } catch {
    response.writeHead(503).end();
  }
}).listen(80);
