import { createServer } from 'node:http';

let count = 0;
createServer(async (_, response) => {
  const next = count + 1;
  for (const body of ['pending', `${next}`]) await fetch('http://index/count', { method: 'PUT', body });
  count = next;
  response.end();
}).listen(80);
