// A counter that makes only synchronous calls.
import { appendFileSync, existsSync, readFileSync } from 'node:fs';
import { createServer } from 'node:http';

createServer(({ method }, response) => {
  if (method === 'POST') appendFileSync('count', '.');
  const count = existsSync('count') ? readFileSync('count').length : 0;
  response.end(JSON.stringify({ count }));
}).listen(80);
