// Services that keep their state in memory. The argument names the handler of POST.
import { createServer } from 'node:http';

let count = 0;
const charge = () => fetch('http://payments/charges', { method: 'POST' });

const HANDLERS = {
  count: () => ++count,
  // The retry has no idempotency key, so a lost response makes it charge twice.
  async chargeWithBackoff() {
    if (count++ === 0) await charge().catch(() => setTimeout(charge, 90_000));
  },
};

createServer(async (request, response) => {
  await request.toArray();

  try {
    const isWrite = request.method === 'POST';
    response.end(JSON.stringify((isWrite ? await HANDLERS[process.argv[2]]() : count) ?? null));
  } catch {
    response.writeHead(503).end();
  }
}).listen(80);
