// HTTP as clients and servers see it: connections that are kept, broken, too slow, or speak something else.
const http = require('node:http');
const net = require('node:net');
const { once } = require('node:events');
const { setTimeout: sleep } = require('node:timers/promises');
const { show, errorOf, tried } = require('./situations.cjs');

/** A server on a port of its own, which notes what happens to its requests. */
async function serve(log, answer, options = {}) {
  const server = http.createServer(options, (request, response) => {
    for (const event of ['aborted', 'end', 'close']) request.on(event, () => log.push(`request ${event}`));
    for (const event of ['finish', 'close']) response.on(event, () => log.push(`response ${event}`));
    request.on('error', (error) => log.push(errorOf(error)));
    answer(request, response);
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return Object.assign(server, { where: { port: server.address().port, host: '127.0.0.1' } });
}

/** What a client gets: status, headers without the date, and text; or the errors of its request. */
function ask(options, body) {
  return new Promise((resolve) => {
    const seen = [];
    const request = http.request(options, (response) => {
      let text = '';
      response.setEncoding('latin1').on('data', (chunk) => (text += chunk));
      response.on('aborted', () => seen.push('aborted'));
      response.on('error', (error) => seen.push(errorOf(error)));
      response.on('close', () => {
        const { statusCode, statusMessage, headers, trailers, complete } = response;
        delete headers.date;
        resolve([
          ...seen,
          statusCode,
          statusMessage,
          headers,
          trailers,
          text.length > 99 ? text.length : text,
          complete,
        ]);
      });
    });
    for (const event of ['timeout', 'continue', 'abort']) request.on(event, () => seen.push(event));
    request.on('information', ({ statusCode, headers }) => seen.push([statusCode, headers]));
    request.on('error', (error) =>
      resolve([...seen, errorOf(error), request.reusedSocket, request.destroyed]),
    );
    request.end(body);
  });
}

/** All that a server answers to these bytes, until it closes. */
function speak({ where }, ...texts) {
  return new Promise((resolve) => {
    let all = '';
    const socket = net.connect(where, async () => {
      for (const text of texts) {
        socket.write(text);
        await sleep(10);
      }
    });
    socket.setEncoding('latin1').on('data', (text) => (all += text));
    socket.on('error', ({ code }) => (all += code));
    socket.on('close', () => resolve(all.replace(/Date: .*\r\n/g, '')));
  });
}

const host = 'Host: it\r\n';
const hello = (_, response) => response.end('hello');

/** A situation with a server of its own; what both ends see of it comes after the answer of the client. */
const withServer = (answer, act, options) => async (log) => {
  const events = [];
  const server = await serve(events, answer, options);
  log.push(await act(server, events));
  await sleep(20);
  server.closeAllConnections();
  await new Promise((resolve) => server.close(resolve));
  log.push(events);
};

show({
  'an answer, byte by byte': withServer(hello, (server) =>
    speak(server, `GET / HTTP/1.1\r\n${host}Connection: close\r\n\r\n`),
  ),
  'an old client': withServer(hello, (server) => speak(server, 'GET / HTTP/1.0\r\n\r\n')),
  'pieces, and a trailer': withServer(
    (_, response) => {
      response.writeHead(201, 'Made', { Trailer: 'Sum', 'X-List': ['a', 'b'] });
      response.write('one');
      response.write('two');
      response.addTrailers({ Sum: '6' });
      response.end();
    },
    async (server) => [
      await ask(server.where),
      await speak(server, `GET / HTTP/1.1\r\n${host}Connection: close\r\n\r\n`),
    ],
  ),
  'requests that do not wait for answers': withServer(
    (request, response) => setTimeout(() => response.end(request.url), request.url === '/slow' ? 20 : 1),
    (server) =>
      speak(
        server,
        `GET /slow HTTP/1.1\r\n${host}\r\nGET /fast HTTP/1.1\r\n${host}Connection: close\r\n\r\n`,
      ),
  ),
  'answers without a body': withServer(
    ({ url }, response) => response.writeHead(Number(url.slice(1)), { 'Content-Length': 0 }).end(),
    async ({ where }) => [
      await ask({ ...where, path: '/204' }),
      await ask({ ...where, path: '/304' }),
      await ask({ ...where, path: '/200', method: 'HEAD' }),
    ],
  ),
  'a connection that is kept': withServer(
    hello,
    async ({ where }, events) => {
      const agent = new http.Agent({ keepAlive: true, maxSockets: 1 });
      const both = [ask({ ...where, agent }), ask({ ...where, agent })];
      events.push(Object.values(agent.requests).map(({ length }) => length));
      const answers = await Promise.all(both);
      await sleep(5);
      events.push(Object.values(agent.freeSockets).map(({ length }) => length));
      agent.destroy();
      return answers;
    },
    { keepAliveTimeout: 3_000 },
  ),
  'a kept connection that the server closes': withServer(hello, async (server) => {
    const agent = new http.Agent({ keepAlive: true });
    const first = await ask({ ...server.where, agent });
    await sleep(5);
    server.closeIdleConnections();
    return [first, await ask({ ...server.where, agent })];
  }),
  'a client that goes away': withServer(
    () => {},
    ({ where }) =>
      new Promise((resolve) => {
        const request = http.get(where, () => {});
        request.on('error', (error) => resolve([errorOf(error), request.aborted, request.destroyed]));
        setTimeout(() => request.destroy(), 20);
      }),
  ),
  'a client that is aborted': withServer(
    () => {},
    ({ where }) => ask({ ...where, signal: AbortSignal.timeout(20) }),
  ),
  'a client that goes away amid its body': withServer(
    (request) => request.resume(),
    ({ where }) =>
      new Promise((resolve) => {
        const request = http.request({ ...where, method: 'POST', headers: { 'Content-Length': 10 } });
        request.on('error', (error) => resolve(errorOf(error)));
        request.write('half');
        setTimeout(() => request.destroy(new Error('own')), 20);
      }),
  ),
  'a server that breaks off at once': withServer(
    (request) => request.socket.destroy(),
    ({ where }) => ask(where),
  ),
  'a server that breaks off amid its answer': withServer(
    (_, response) => {
      response.writeHead(200, { 'Content-Length': 10 });
      response.write('half');
      setTimeout(() => response.destroy(), 10);
    },
    ({ where }) => ask(where),
  ),
  'nobody listens': async () => {
    const server = await serve([], hello);
    server.close();
    await once(server, 'close');
    return ask(server.where);
  },
  'a port that is taken': withServer(hello, async ({ where }) => {
    const [error] = await once(http.createServer().listen(where), 'error').catch((thrown) => [thrown]);
    return errorOf(error);
  }),
  'an answer that takes too long': withServer(
    () => {},
    ({ where }) =>
      new Promise((resolve) => {
        const seen = [];
        const request = http.get({ ...where, timeout: 20 });
        request.on('timeout', () => {
          seen.push('timeout');
          request.destroy();
        });
        request.on('error', (error) => resolve([...seen, errorOf(error)]));
      }),
  ),
  'headers that never end': withServer(hello, (server) => speak(server, 'GET / HTTP/1.1\r\nHo'), {
    headersTimeout: 40,
    requestTimeout: 60,
    connectionsCheckingInterval: 20,
  }),
  'a server that waits no longer': withServer(
    () => {},
    (server, events) => {
      server.setTimeout(20, (socket) => {
        events.push('timeout');
        socket.destroy();
      });
      return ask(server.where);
    },
  ),
  'requests that are wrong': async () => {
    const answers = [];
    for (const text of [
      'NONSENSE\r\n\r\n',
      'GET / HTTP/1.1\r\n\r\n',
      `GET / HTTP/1.1\r\n${host}X: ${'x'.repeat(20_000)}\r\n\r\n`,
      `POST / HTTP/1.1\r\n${host}Transfer-Encoding: chunked\r\n\r\nz\r\n`,
      `POST / HTTP/1.1\r\n${host}Content-Length: 1\r\nTransfer-Encoding: chunked\r\n\r\n`,
      `GET / HTTP/1.1\r\n${host}Expect: wonders\r\nConnection: close\r\n\r\n`,
    ]) {
      const server = await serve([], hello);
      const codes = [];
      answers.push(await speak(server, text), codes);
      server.on('clientError', (error, socket) => {
        codes.push(error.code, error.bytesParsed);
        socket.destroy();
      });
      answers.push(await speak(server, text));
      server.close();
    }
    return answers;
  },
  'a client that asks whether to go on': withServer(
    (request, response) => request.pipe(response),
    (server, events) => {
      server.on('checkContinue', (request, response) => {
        events.push('checkContinue');
        response.writeContinue();
        server.emit('request', request, response);
      });
      return new Promise((resolve) => {
        const seen = [];
        const request = http.request({
          ...server.where,
          method: 'POST',
          headers: { Expect: '100-continue' },
        });
        request.on('continue', () => {
          seen.push('continue');
          request.end('body');
        });
        request.on('response', async (response) => resolve([...seen, String((await response.toArray())[0])]));
        request.flushHeaders();
      });
    },
  ),
  'news before the answer': withServer(
    (_, response) => {
      response.writeProcessing();
      response.writeEarlyHints({ link: '</style.css>; rel=preload' });
      response.end('late');
    },
    ({ where }) => ask(where),
  ),
  'another protocol': withServer(hello, async (server) => {
    server.on('upgrade', (request, socket, head) => {
      socket.write('HTTP/1.1 101 Switching Protocols\r\nConnection: Upgrade\r\nUpgrade: echo\r\n\r\n');
      socket.end(`${request.headers.upgrade} ${head}`);
    });
    const request = http.get({ ...server.where, headers: { Connection: 'Upgrade', Upgrade: 'echo' } });
    const [response, socket, head] = await once(request, 'upgrade');
    const text = Buffer.concat([head, ...(await socket.toArray())]);
    return [response.statusCode, response.headers, String(text)];
  }),
  'a tunnel': withServer(hello, async (server) => {
    const refused = await ask({ ...server.where, method: 'CONNECT', path: 'there:1' });
    server.on('connect', (request, socket) => socket.end(`HTTP/1.1 200 Fine\r\n\r\n${request.url}`));
    const [response, socket, head] = await once(
      http.request({ ...server.where, method: 'CONNECT', path: 'there:1' }).end(),
      'connect',
    );
    return [refused, response.statusCode, String(Buffer.concat([head, ...(await socket.toArray())]))];
  }),
  'an upgrade that nobody takes': withServer(hello, ({ where }) =>
    ask({ ...where, headers: { Connection: 'Upgrade', Upgrade: 'echo' } }),
  ),
  'mistakes of a server': withServer(
    (_, response) => {
      const errors = [
        tried(() => response.setHeader('a b', 'x')),
        tried(() => response.setHeader('a', 'x\n')),
        tried(() => response.setHeader('a')),
        tried(() => response.writeHead(1_000)),
      ];
      response.write('x');
      errors.push(
        tried(() => response.setHeader('a', 'b')),
        response.headersSent,
      );
      response.on('error', () => {});
      response.end(JSON.stringify(errors));
      response.write('more', (error) => errors.push(error.code));
    },
    ({ where }) => ask(where),
  ),
  'headers that come twice': withServer(
    ({ headers, headersDistinct, rawHeaders }, response) =>
      response.end(JSON.stringify([headers, headersDistinct, rawHeaders.length])),
    (server) =>
      speak(
        server,
        `GET / HTTP/1.1\r\n${host}X: a\r\nx: b\r\nCookie: a\r\nCookie: b\r\nAge: 1\r\nAge: 2\r\nConnection: close\r\n\r\n`,
      ),
  ),
  'a long body both ways': withServer(
    (request, response) => request.pipe(response),
    ({ where }) => ask({ ...where, method: 'PUT' }, 'x'.repeat(1_000_000)),
  ),
  'closing while somebody waits': withServer(
    (_, response) => setTimeout(() => response.end('last'), 30),
    async (server, events) => {
      const asked = ask({ ...server.where, agent: new http.Agent({ keepAlive: true }) });
      await once(server, 'request');
      server.close(() => events.push('closed'));
      return [await asked, server.listening];
    },
  ),
});
