// A set on n1. Every node also replays a log from its start, and reports each entry in its output and in MOMUS_OUTPUT.
import { appendFileSync, existsSync, readFileSync } from 'node:fs';
import { createServer } from 'node:http';

const [data, flaw] = process.argv.slice(2);
const file = `${data}/elements`;
const shows = existsSync(file) ? flaw : 'none';
appendFileSync(file, '');

let index = 0;
if (shows === 'stuck') console.log('Failed to read the header of the page');
setInterval(
  () => {
    index++;
    if (shows === 'stuck') return console.log(`waiting for the page, attempt ${index}`);
    console.log(`applied ${index} hash ${shows === 'diverges' && index > 1 ? 'bad' : 'good'}`);
    const line = { increases: 'commit index', value: index, acrossRestarts: flaw === 'forgets' };
    appendFileSync(process.env.MOMUS_OUTPUT, `${JSON.stringify(line)}\n`);
  },
  shows === 'stuck' ? 10_000 : 100,
);

createServer(({ url }, response) => {
  if (url !== '/') appendFileSync(file, `,${url.slice(1)}`);
  response.end(shows === 'stuck' ? '"UNINITIALIZED"' : `[${readFileSync(file, 'utf8').slice(1)}]`);
}).listen(8080);
