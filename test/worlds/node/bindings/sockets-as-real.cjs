// Prints what a program sees of sockets in many situations. Simulated and real machines must print the same.
const dgram = require('node:dgram');
const fs = require('node:fs');
const net = require('node:net');
const os = require('node:os');
const path = require('node:path');
const { once } = require('node:events');
const { setTimeout: sleep } = require('node:timers/promises');

/** All that a socket tells, in its order; data joined, since its pieces differ. */
function watch(name, socket, log) {
  let data = '';
  const flush = () => {
    if (data !== '') log.push(`${name} data ${data.length > 50 ? data.length : data}`);
    data = '';
  };
  const say = (text) => {
    flush();
    log.push(`${name} ${text}`);
  };
  socket.setEncoding('latin1');
  socket.on('connect', () => say('connect'));
  socket.on('data', (text) => {
    data += text;
  });
  socket.on('end', () => say('end'));
  socket.on('error', ({ code, syscall }) => say(`error ${code} ${syscall}`));
  socket.on('close', (failed) => say(`close ${failed}`));
  return socket;
}

/** A server with one connection: both ends, and the log of both. */
async function pair(log, options = {}, where = { port: 0 }) {
  const server = net.createServer(options).listen(where);
  await once(server, 'listening');
  const { port } = server.address();
  const client = watch(
    'client',
    net.connect(port ? { port, host: options.host ?? '127.0.0.1' } : where),
    log,
  );
  if (options.allowHalfOpen) client.allowHalfOpen = true;
  const [socket] = await once(server, 'connection');
  if (client.connecting) await once(client, 'connect');
  server.close();
  return { client, server: watch('server', socket, log), port };
}

const closed = (...sockets) =>
  Promise.all(
    sockets.map((socket) => socket.closed || new Promise((resolve) => socket.on('close', resolve))),
  );

/** What one end sees has an order; which end sees something first is chance. */
const byEnd = (a, b) => Number(a.startsWith('server ')) - Number(b.startsWith('server '));

const situations = {
  async 'nobody listens'(log) {
    const server = net.createServer().listen(0);
    await once(server, 'listening');
    const { port } = server.address();
    server.close();
    await once(server, 'close');
    await closed(watch('client', net.connect(port, '127.0.0.1'), log));
  },
  async 'both say something and end'(log) {
    const { client, server } = await pair(log);
    client.write('hello');
    await once(server, 'data');
    server.end('bye');
    await closed(client, server);
  },
  async 'one end has finished, the other goes on'(log) {
    const { client, server } = await pair(log, { allowHalfOpen: true });
    client.end('question');
    await once(server, 'end');
    await sleep(20);
    server.write('slow ');
    await sleep(20);
    server.end('answer');
    await closed(client, server);
  },
  async 'closing with something unread'(log) {
    const { client, server } = await pair(log, { pauseOnConnect: true });
    server.pause();
    client.write('unread');
    await sleep(50);
    server.destroy();
    await closed(client, server);
  },
  async 'a reset on purpose'(log) {
    const { client, server } = await pair(log);
    server.resetAndDestroy();
    await closed(client, server);
  },
  async 'writing to somebody who has closed'(log) {
    const { client, server } = await pair(log, { allowHalfOpen: true });
    server.destroy();
    await once(client, 'end');
    client.write('one');
    await sleep(50);
    client.write('two', (error) => log.push(`write: ${error?.code}`));
    await closed(client);
  },
  async 'writing after the end'(log) {
    const { client, server } = await pair(log);
    client.end('last');
    client.write('more', (error) => log.push(`write: ${error?.code}`));
    await closed(client, server);
  },
  async 'a port that is taken'(log) {
    const first = net.createServer().listen(0);
    await once(first, 'listening');
    const { port } = first.address();
    for (const host of [undefined, '0.0.0.0', '127.0.0.1', '::1']) {
      const [error] = await once(net.createServer().listen(port, host), 'error');
      log.push(error.message.replace(port, 'PORT'), error.syscall);
    }
    first.close();
    await once(first, 'close');
    const again = net.createServer().listen(port);
    await once(again, 'listening');
    log.push('free again');
    again.close();
  },
  async addresses(log) {
    for (const [at, from] of [
      ['::', '127.0.0.1'],
      ['::', '::1'],
      ['0.0.0.0', '127.0.0.1'],
      ['127.0.0.1', '127.0.0.1'],
    ]) {
      const server = net.createServer().listen(0, at);
      await once(server, 'listening');
      const { address, family, port } = server.address();
      const client = net.connect(port, from);
      const [socket] = await once(server, 'connection');
      if (client.connecting) await once(client, 'connect');
      log.push(`${address} ${family}`);
      log.push(`${socket.localAddress} ${socket.localFamily} ${socket.remoteAddress} ${socket.remoteFamily}`);
      log.push(`${client.localAddress} ${client.remoteAddress} ${client.remotePort === port}`);
      log.push(`${socket.remotePort === client.localPort}`);
      client.destroy();
      socket.destroy();
      server.close();
    }
  },
  async 'an address of nobody here'(log) {
    const [error] = await once(net.createServer().listen(0, '192.0.2.1'), 'error');
    log.push(error.message);
  },
  async 'much data waits for a slow reader'(log) {
    const { client, server } = await pair(log);
    server.pause();
    const block = Buffer.alloc(1024 * 1024, 'x');
    let written = 0;
    for (let i = 0; i < 20; i++) client.write(block, () => written++);
    await sleep(50);
    log.push(`some wait: ${written < 20} ${client.writableNeedDrain}`);
    server.resume();
    await once(client, 'drain');
    client.end();
    await closed(client, server);
    log.push(`${written} ${client.bytesWritten} ${server.bytesRead}`);
  },
  async 'closing while a write is held up'(log) {
    const { client, server } = await pair(log, { pauseOnConnect: true });
    client.write(Buffer.alloc(50_000_000), (error) => log.push(`client write: ${error?.code}`));
    await sleep(50);
    client.destroy();
    log.push('client destroyed');
    await closed(client);
    server.destroy();
  },
  async 'a connection given up at once'(log) {
    const server = net.createServer(() => log.push('connection')).listen(0);
    await once(server, 'listening');
    const client = watch('client', net.connect(server.address().port, '127.0.0.1'), log);
    client.destroy();
    await closed(client);
    server.close();
  },
  async silence(log) {
    const { client, server } = await pair(log);
    client.setTimeout(30, () => {
      log.push('timeout');
      client.end();
    });
    await closed(client, server);
  },
  async 'a Unix socket'(log) {
    const folder = fs.mkdtempSync(path.join(os.tmpdir(), 'sockets-'));
    const at = path.join(folder, 'socket');
    await closed(watch('early', net.connect(at), log));
    const { client, server } = await pair(log, {}, { path: at });
    client.end('hello');
    await closed(client, server);
    fs.rmSync(folder, { recursive: true });
  },
  async datagrams(log) {
    const [one, two] = [dgram.createSocket('udp4'), dgram.createSocket('udp4')];
    one.bind(0, '127.0.0.1');
    await once(one, 'listening');
    const { port } = one.address();
    two.send(['a', 'b'], port, '127.0.0.1', (error, bytes) => log.push(`sent ${error} ${bytes}`));
    const [message, from] = await once(one, 'message');
    log.push(`${message} ${from.address} ${from.family} ${from.size} ${from.port === two.address().port}`);
    one.close();
    await once(one, 'close');
    two.connect(port, '127.0.0.1');
    await once(two, 'connect');
    two.send('nobody');
    const [error] = await once(two, 'error');
    log.push(`${error.code} ${error.syscall}`);
    two.close();
  },
};

(async () => {
  const result = {};
  for (const [name, act] of Object.entries(situations)) {
    const log = (result[name] = []);
    try {
      await act(log);
    } catch (error) {
      log.push(`threw ${error.message}`);
    }
    await sleep(20);
    log.sort(byEnd);
  }
  console.log(JSON.stringify(result, null, 1));
})();
