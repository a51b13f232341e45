// Prints what a program sees of TLS, HTTPS and HTTP/2 in many situations. Simulated and real machines must print the same.
const fs = require('node:fs');
const http2 = require('node:http2');
const https = require('node:https');
const net = require('node:net');
const path = require('node:path');
const tls = require('node:tls');
const { once } = require('node:events');
const { setTimeout: sleep } = require('node:timers/promises');

const read = (name) => fs.readFileSync(path.join(__dirname, name), 'utf8');
const identity = { key: read('localhost.key.pem'), cert: read('localhost.cert.pem') };
const trusting = { ca: identity.cert, servername: 'localhost' };

/** All that a socket tells, in its order; data joined, since its pieces differ. */
function watch(name, socket, log) {
  let data = '';
  const say = (text) => {
    if (data !== '') log.push(`${name} data ${data.length > 50 ? data.length : data}`);
    data = '';
    log.push(`${name} ${text}`);
  };
  socket.setEncoding('latin1');
  socket.on('secureConnect', () => say('secure'));
  socket.on('data', (text) => {
    data += text;
  });
  socket.on('end', () => say('end'));
  socket.on('error', ({ code }) => say(`error ${code}`));
  socket.on('close', (failed) => say(`close ${failed}`));
  return socket;
}

const closed = (...sockets) =>
  Promise.all(sockets.map((socket) => socket.closed || new Promise((done) => socket.on('close', done))));

const listening = async (server) => {
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return server.address().port;
};

/** A server with one connection: both ends, and the log of both. */
async function pair(log, { server: asked = {}, client: wanted = {} } = {}) {
  const server = tls.createServer({ ...identity, ...asked });
  const port = await listening(server);
  const client = watch('client', tls.connect({ host: '127.0.0.1', port, ...trusting, ...wanted }), log);
  const [socket] = await once(server, 'secureConnection');
  if (!client.authorized) await once(client, 'secureConnect');
  server.close();
  return { client, server: watch('server', socket, log) };
}

/** The whole answer to a request of HTTPS. */
const answerOf = (options) =>
  new Promise((resolve) => {
    const request = https.request({ host: '127.0.0.1', ...trusting, ...options }, (response) => {
      let text = '';
      response.setEncoding('utf8').on('data', (more) => {
        text += more;
      });
      response.on('end', () => resolve([response.statusCode, text, request.reusedSocket]));
    });
    request.on('error', ({ code }) => resolve(code));
    request.end(options.body);
  });

/** A session of HTTP/2 with a server. */
async function session(onStream, { secure = false, options = {} } = {}) {
  const server = secure ? http2.createSecureServer({ ...identity, ...options }) : http2.createServer(options);
  server.on('stream', onStream);
  const port = await listening(server);
  const client = http2.connect(`http${secure ? 's' : ''}://localhost:${port}`, {
    ...trusting,
    lookup: (_, __, done) => done(null, [{ address: '127.0.0.1', family: 4 }]),
  });
  return { server, client };
}

/** What a stream of HTTP/2 tells until it is closed. */
async function told(stream) {
  const log = [];
  let data = '';
  stream.setEncoding('utf8');
  stream.on('response', (headers) => log.push(`status ${headers[':status']} ${headers['x-own'] ?? ''}`));
  stream.on('trailers', (headers) => log.push(`trailers ${headers['x-sum']}`));
  stream.on('aborted', () => log.push('aborted'));
  stream.on('error', ({ code }) => log.push(`error ${code}`));
  stream.on('data', (text) => {
    data += text;
  });
  await new Promise((done) => stream.on('close', done));
  log.push(`${data.length > 50 ? data.length : data}`, `code ${stream.rstCode}`);
  return log;
}

const situations = {
  async 'both ends know each other'(log) {
    const { client, server } = await pair(log, {
      server: { requestCert: true, ca: identity.cert, ALPNProtocols: ['b', 'a'] },
      client: { ...identity, ALPNProtocols: ['a', 'b'] },
    });
    const about = (socket) => [
      socket.authorized,
      socket.getPeerCertificate().subject.CN,
      socket.getProtocol(),
      socket.getCipher().name,
      socket.alpnProtocol,
      socket.servername,
      socket.encrypted,
      Buffer.isBuffer(socket.getPeerCertificate().raw),
      Buffer.isBuffer(socket.getFinished()),
      socket.remoteAddress,
      socket.localPort === socket.address().port,
    ];
    log.push(client.localPort === server.remotePort);
    log.push(about(client), about(server));
    client.end('question');
    await closed(client, server);
  },
  async 'HTTPS: an error in a handler'(log) {
    const server = https.createServer(identity, () => {
      throw new Error('mine');
    });
    const port = await listening(server);
    const thrown = once(process, 'uncaughtException');
    const answer = answerOf({ port, agent: false });
    log.push((await thrown)[0].message);
    server.closeAllConnections();
    log.push(await answer);
    server.close();
  },
  async 'a certificate that nobody knows'(log) {
    const server = tls.createServer(identity);
    server.on('tlsClientError', ({ code }) => log.push(`server ${code}`));
    const port = await listening(server);
    await closed(watch('client', tls.connect({ host: '127.0.0.1', port }), log));
    await sleep(50);
    server.close();
  },
  async 'a certificate of another host'(log) {
    const server = tls.createServer(identity).on('tlsClientError', () => {});
    const port = await listening(server);
    await closed(
      watch('client', tls.connect({ host: '127.0.0.1', port, ...trusting, servername: 'other' }), log),
    );
    server.close();
  },
  async 'a server that speaks no TLS'(log) {
    const server = net.createServer((socket) => socket.on('error', () => {}).end('hello, who is there?\r\n'));
    const port = await listening(server);
    await closed(watch('client', tls.connect({ host: '127.0.0.1', port, ...trusting }), log));
    server.close();
  },
  async 'a client that speaks no TLS'(log) {
    const server = tls.createServer(identity);
    server.on('tlsClientError', ({ code }) => log.push(`server ${code}`));
    const port = await listening(server);
    const client = net
      .connect(port, '127.0.0.1')
      .on('error', () => {})
      .resume();
    client.write('GET / HTTP/1.1\r\n\r\n');
    await closed(client);
    server.close();
  },
  async 'a server that goes away while they shake hands'(log) {
    const server = net.createServer((socket) => socket.once('data', () => socket.destroy()));
    const port = await listening(server);
    await closed(watch('client', tls.connect({ host: '127.0.0.1', port, ...trusting }), log));
    server.close();
  },
  async 'much data both ways'(log) {
    const { client, server } = await pair(log);
    client.end('x'.repeat(1e6));
    server.end('y'.repeat(2e6));
    await closed(client, server);
  },
  async 'an end that is destroyed'(log) {
    const { client, server } = await pair(log);
    server.write('before');
    await once(client, 'data');
    server.destroy();
    await closed(client, server);
  },
  async 'a client that is destroyed'(log) {
    const { client, server } = await pair(log);
    client.write('before');
    await once(server, 'data');
    // Else it depends on what has arrived by then.
    await sleep(50);
    client.destroy();
    await closed(client, server);
  },
  async 'a session that is taken up again'(log) {
    const server = tls.createServer(identity, (socket) => socket.end('x'));
    const port = await listening(server);
    const options = { host: '127.0.0.1', port, ...trusting };
    const first = tls.connect(options).resume();
    const [ticket] = await once(first, 'session');
    await closed(first);
    const second = tls.connect({ ...options, session: ticket }).resume();
    await once(second, 'secureConnect');
    log.push(first.isSessionReused(), second.isSessionReused());
    await closed(second);
    server.close();
  },
  async 'a connection that becomes secure later'(log) {
    const server = net.createServer((socket) => {
      socket.once('data', () => {
        socket.write('go on');
        const secure = new tls.TLSSocket(socket, { isServer: true, ...identity });
        secure.on('data', (data) => secure.end(`heard ${data}`));
      });
    });
    const port = await listening(server);
    const socket = net.connect(port, '127.0.0.1');
    socket.write('STARTTLS');
    await once(socket, 'data');
    const client = watch('client', tls.connect({ socket, ...trusting }), log);
    client.write('secret');
    await closed(client);
    server.close();
  },
  async 'HTTPS with connections that are kept'(log) {
    const server = https.createServer(identity, (request, response) => {
      let length = 0;
      request.on('data', (data) => {
        length += data.length;
      });
      request.on('end', () => response.end(`${request.url} ${length}`));
    });
    const port = await listening(server);
    const agent = new https.Agent({ keepAlive: true });
    log.push(await answerOf({ port, agent, path: '/a' }));
    await sleep(10);
    log.push(await answerOf({ port, agent, path: '/b', method: 'POST', body: 'x'.repeat(200_000) }));
    log.push(await answerOf({ port, agent: false, ca: undefined }));
    agent.destroy();
    server.close();
  },
  async 'HTTP/2: headers, data, trailers'(log) {
    const { server, client } = await session((stream, headers) => {
      stream.respond({ ':status': 201, 'x-own': headers[':path'] }, { waitForTrailers: true });
      stream.on('wantTrailers', () => stream.sendTrailers({ 'x-sum': '7' }));
      stream.pipe(stream);
    });
    const one = client.request({ ':path': '/one', ':method': 'POST' });
    one.end('hello');
    const two = client.request({ ':path': '/two', ':method': 'POST' });
    two.end('z'.repeat(500_000));
    log.push(...(await Promise.all([told(one), told(two)])));
    client.close();
    await closed(client);
    server.close();
  },
  async 'HTTP/2 over TLS'(log) {
    const { server, client } = await session((stream) => stream.respondWithFile(__filename), {
      secure: true,
    });
    const answer = await told(client.request({ ':path': '/' }));
    log.push(client.alpnProtocol, client.encrypted, answer);
    client.close();
    await closed(client);
    server.close();
  },
  async 'HTTP/2: a stream that is reset, and one that is refused'(log) {
    const { server, client } = await session((stream, headers) => {
      stream.on('error', ({ code }) => log.push(`server ${code}`));
      if (headers[':path'] === '/reset') stream.close(http2.constants.NGHTTP2_ENHANCE_YOUR_CALM);
      else stream.respond({ ':status': 200 });
    });
    log.push(await told(client.request({ ':path': '/reset' })));
    const left = client.request({ ':path': '/' });
    left.on('response', () => left.close(http2.constants.NGHTTP2_CANCEL));
    log.push(await told(left));
    client.close();
    await closed(client);
    server.close();
  },
  async 'HTTP/2: a server that says goodbye'(log) {
    const { server, client } = await session((stream) => {
      stream.respond({ ':status': 200 });
      stream.session.goaway(0);
      stream.end('last');
    });
    client.on('goaway', (code) => log.push(`goaway ${code}`));
    log.push(await told(client.request({ ':path': '/' })));
    await closed(client);
    log.push(client.destroyed);
    server.close();
  },
  async 'HTTP/2: ping, settings, a session that is destroyed'(log) {
    const { server, client } = await session(
      (stream) => stream.on('error', () => {}).respond({ ':status': 200 }),
      {
        options: { settings: { maxConcurrentStreams: 7 } },
      },
    );
    await once(client, 'remoteSettings');
    log.push(client.remoteSettings.maxConcurrentStreams);
    log.push(
      await new Promise((done) =>
        client.ping(Buffer.from('12345678'), (error, _, data) => done(`${error} ${data}`)),
      ),
    );
    const stream = client.request({ ':path': '/' });
    stream.on('response', () => client.destroy());
    log.push(await told(stream));
    server.close();
  },
  async 'HTTP/2: the server’s end is destroyed'(log) {
    const { server, client } = await session((stream) => stream.on('error', () => {}).session.destroy());
    client.on('error', ({ code }) => log.push(`client ${code}`));
    log.push(await told(client.request({ ':path': '/' })));
    await closed(client);
    server.close();
  },
  async 'HTTP/2 as if it were HTTP/1'(log) {
    const server = http2.createSecureServer({ ...identity, allowHTTP1: true }, (request, response) => {
      response.setHeader('x-own', request.httpVersion);
      response.end(request.url);
    });
    const port = await listening(server);
    log.push(await answerOf({ port, path: '/old', agent: false }));
    const client = http2.connect(`https://127.0.0.1:${port}`, trusting);
    log.push(await told(client.request({ ':path': '/new' })));
    client.close();
    await closed(client);
    server.close();
  },
};

/** What one end sees has an order; which end sees something first is chance. */
const byEnd = (a, b) => Number(`${a}`.startsWith('server ')) - Number(`${b}`.startsWith('server '));

(async () => {
  const seen = {};
  for (const [name, act] of Object.entries(situations)) {
    const log = [];
    const late = sleep(5_000, 'late', { ref: false });
    const end = await Promise.race([act(log).catch((error) => `threw ${error}`), late]);
    // What follows at once belongs to it.
    await sleep(20);
    seen[name] = [...log, ...(end === undefined ? [] : [end])].sort(byEnd);
  }
  console.log(JSON.stringify(seen));
  process.exit();
})();
