// A correct set, served once a child process has raised its violations.
import { createServer } from 'node:http';
import { spawnWorker } from './spawn.mjs';

await spawnWorker('child', 'child-of-server');
const set = [];
createServer(({ url }, response) => {
  if (url.startsWith('/add/')) set.push(Number(url.slice(5)));
  response.end(JSON.stringify(set));
}).listen(8080, '0.0.0.0');
