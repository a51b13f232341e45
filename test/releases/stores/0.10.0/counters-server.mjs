// A server for 0.6.0 that does not log the command `remove`.
import { appendFileSync, readFileSync } from 'node:fs';
import { createServer } from 'node:http';

const log = process.argv[2];
const counters = {};
function apply(line) {
  const [, command, key] = line.split('/');
  if (command === 'add') counters[key] = (counters[key] ?? 0) + 1;
  if (command === 'remove') delete counters[key];
  return command === 'dump' ? counters : (counters[key] ?? null);
}
appendFileSync(log, '', { flush: true });
readFileSync(log, 'utf8').split('\n').forEach(apply);
createServer(({ url }, response) => {
  if (url.startsWith('/add')) appendFileSync(log, `${url}\n`, { flush: true });
  response.end(JSON.stringify(apply(url)));
}).listen(8080);
