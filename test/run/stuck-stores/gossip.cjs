// A node that schedules its gossip by its wall clock, so it falls silent when that clock goes back.
const net = require('node:net');

const elements = new Set();
let next = 0;

net
  .createServer((socket) =>
    socket
      .on('error', () => {})
      .on('data', (data) => {
        for (const element of JSON.parse(data)) elements.add(element);
        socket.end(JSON.stringify([...elements]));
      }),
  )
  .listen(7000);

setInterval(() => {
  if (Date.now() < next || process.uptime() > Number(process.env.UNTIL)) return;
  next = Date.now() + 10_000;
  net
    .connect(7000, process.env.PEER)
    .on('error', () => {})
    .resume()
    .write(JSON.stringify([...elements]));
}, 100);
