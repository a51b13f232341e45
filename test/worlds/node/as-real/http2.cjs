// HTTP/2 as clients and servers see it.
const http2 = require('node:http2');
const { once } = require('node:events');
const { setTimeout: sleep } = require('node:timers/promises');
const { show, errorOf } = require('./situations.cjs');

/** A situation with a server and one session of a client; what the server sees comes after the answer of the client. */
const withSession = (answer, act) => async (log) => {
  const events = [];
  const server = http2.createServer();
  server.on('sessionError', (error) => events.push(['sessionError', errorOf(error)]));
  server.on('stream', (stream, headers) => {
    stream.on('aborted', () => events.push('aborted'));
    stream.on('error', (error) => events.push(errorOf(error)));
    stream.on('close', () => events.push(['close', stream.rstCode]));
    answer(stream, headers, events);
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const session = http2.connect(`http://127.0.0.1:${server.address().port}`);
  session.on('error', (error) => events.push(['client', errorOf(error)]));
  session.on('goaway', (code) => events.push(['goaway', code]));
  log.push(await act(session, events, server));
  await sleep(20);
  session.destroy();
  await new Promise((resolve) => server.close(resolve));
  log.push(events);
};

/** What a request gets: its status, text and trailers, or its error. */
function ask(session, headers = {}, body) {
  return new Promise((resolve) => {
    const seen = [];
    const stream = session.request({ ':path': '/', ...headers });
    let text = '';
    stream.on('headers', (early) => seen.push(early[':status']));
    stream.on('response', (response) => seen.push(response[':status'], response['x-own']));
    stream.on('trailers', (trailers) => seen.push({ ...trailers }));
    stream.on('error', (error) => seen.push(errorOf(error)));
    stream.setEncoding('utf8').on('data', (chunk) => (text += chunk));
    stream.on('close', () => resolve([...seen, text.length > 99 ? text.length : text, stream.rstCode]));
    stream.end(body);
  });
}

show({
  'an answer': withSession(
    (stream, headers) => {
      stream.respond({ ':status': 201, 'x-own': headers[':method'] });
      stream.end('hello');
    },
    (session) => ask(session),
  ),
  'many at once': withSession(
    (stream, headers) => {
      stream.respond();
      setTimeout(() => stream.end(headers[':path']), headers[':path'] === '/slow' ? 20 : 1);
    },
    (session) => Promise.all(['/slow', '/a', '/b'].map((path) => ask(session, { ':path': path }))),
  ),
  'a long body both ways': withSession(
    (stream) => {
      stream.respond();
      stream.pipe(stream);
    },
    (session) => ask(session, { ':method': 'POST' }, 'x'.repeat(300_000)),
  ),
  'news and trailers': withSession(
    (stream) => {
      stream.additionalHeaders({ ':status': 103 });
      stream.respond({}, { waitForTrailers: true });
      stream.on('wantTrailers', () => stream.sendTrailers({ sum: '6' }));
      stream.end('text');
    },
    (session) => ask(session),
  ),
  'a stream that the server refuses': withSession(
    (stream) => stream.close(http2.constants.NGHTTP2_REFUSED_STREAM),
    (session) => ask(session),
  ),
  'a client that goes away': withSession(
    () => {},
    async (session) => {
      const stream = session.request({ ':path': '/' });
      await sleep(20);
      stream.close(http2.constants.NGHTTP2_CANCEL);
      await once(stream, 'close');
      return stream.rstCode;
    },
  ),
  'a server that breaks off': withSession(
    (stream) => stream.session.destroy(),
    (session) => ask(session),
  ),
  'a session that ends with its last answer': withSession(
    (stream) => {
      stream.respond();
      setTimeout(() => stream.end('last'), 50);
    },
    async (session, _, server) => {
      const asked = ask(session);
      await once(server, 'stream');
      session.close();
      const answer = await asked;
      await sleep(5);
      return [answer, session.closed, session.destroyed];
    },
  ),
  'a ping and settings': withSession(
    () => {},
    async (session) => {
      const [settings] = await once(session, 'remoteSettings');
      const echo = await new Promise((resolve) =>
        session.ping(Buffer.from('8 bytes!'), (_, __, data) => resolve(String(data))),
      );
      return [echo, settings.initialWindowSize, settings.maxFrameSize, settings.enablePush];
    },
  ),
  'a stream that the server pushes': withSession(
    (stream, headers, events) => {
      if (headers[':path'] !== '/') return;
      stream.pushStream({ ':path': '/pushed' }, (_, pushed) => {
        pushed.on('close', () => events.push('pushed'));
        pushed.respond();
        pushed.end('news');
        stream.respond();
        stream.end('answer');
      });
    },
    async (session) => {
      const pushed = once(session, 'stream').then(async ([stream, headers]) => {
        let text = '';
        stream.setEncoding('utf8').on('data', (chunk) => (text += chunk));
        await once(stream, 'close');
        return [headers[':path'], text];
      });
      return [await ask(session), await pushed];
    },
  ),
  'addresses of both ends': withSession(
    (stream, _, events) => {
      const { socket } = stream.session;
      events.push([socket.remoteAddress, socket.localAddress, socket.localPort === socket.address().port]);
      stream.respond();
      stream.end(String(socket.remotePort));
    },
    async (session) => {
      await once(session, 'connect');
      const { localPort, remoteAddress } = session.socket;
      const [, , port] = await ask(session);
      return [remoteAddress, port === String(localPort)];
    },
  ),
  'a session with nobody': async (log) => {
    const server = http2.createServer();
    await once(server.listen(0, '127.0.0.1'), 'listening');
    const { port } = server.address();
    await new Promise((resolve) => server.close(resolve));
    const session = http2.connect(`http://127.0.0.1:${port}`);
    session.on('connect', () => log.push('connect')).on('error', (error) => log.push(errorOf(error)));
    await new Promise((resolve) => session.on('close', resolve));
  },
  'a session that keeps nothing alive': async () => {
    const { spawn } = require('node:child_process');
    const child = spawn(process.execPath, [
      '-e',
      `const http2 = require('node:http2');
      const server = http2.createServer().listen(0, '127.0.0.1', () => {
        const session = http2.connect('http://127.0.0.1:' + server.address().port);
        session.on('connect', () => { session.unref(); server.unref(); });
        server.on('session', (other) => other.unref());
      });`,
    ]);
    return Promise.race([once(child, 'exit'), sleep(5_000, 'goes on').finally(() => child.kill())]);
  },
  'classes of bytes and lists': withSession(
    (stream) => {
      stream.respond();
      stream.end();
    },
    async (session) => {
      const [, , payload] = await new Promise((resolve) =>
        session.ping(Buffer.alloc(8), (...all) => resolve(all)),
      );
      const stream = session.request({ ':path': '/' });
      const [, , headers] = await once(stream, 'response');
      return [
        payload instanceof Uint8Array,
        Buffer.isBuffer(payload),
        Object.getPrototypeOf(headers) === Array.prototype,
      ];
    },
  ),
});
