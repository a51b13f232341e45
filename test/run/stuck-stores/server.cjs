// A correct node that is sensitive to faults. It rejects updates after a disk error until it restarts, and while its wall clock is
// behind its latest update.
const { appendFileSync } = require('node:fs');

let [hasDiskFailed, latest] = [false, 0];

function update() {
  if (Date.now() < latest) return 'clock went back';
  latest = Date.now();
  try {
    appendFileSync(`${process.env.DATA}/log`, '+');
  } catch {
    hasDiskFailed = true;
  }
  return hasDiskFailed ? 'disk failed' : 'ok';
}

require('node:net')
  .createServer((socket) =>
    socket.on('error', () => {}).on('data', (data) => socket.end(`${data}` === 'update' ? update() : 'ok')),
  )
  .listen(7000);
