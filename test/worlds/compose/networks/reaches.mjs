// Answers whom it reaches under these names and addresses: /db/10.0.0.1
import { createServer } from 'node:http';
import { hostname } from 'node:os';

const ask = async (name) => {
  try {
    return await (await fetch(`http://${name}/`, { signal: AbortSignal.timeout(1000) })).text();
  } catch {
    return 'nobody';
  }
};

createServer(async ({ url }, response) => {
  const names = url.split('/').filter(Boolean);
  response.end(names.length === 0 ? hostname() : (await Promise.all(names.map(ask))).join(' '));
}).listen(process.env.PORT ?? 80);
