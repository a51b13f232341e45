// `fetch`, as services call each other, and names of hosts.
const dns = require('node:dns');
const http = require('node:http');
const { once } = require('node:events');
const { show, errorOf, tried } = require('./situations.cjs');

/** What becomes of a promise. */
const outcome = (promise) => promise.then((value) => value, errorOf);

/** A situation with a server, and its address. */
const withServer = (answer, act) => async (log) => {
  const server = http.createServer(answer);
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const seen = await act(`http://127.0.0.1:${server.address().port}`, log, server);
  server.closeAllConnections();
  await new Promise((resolve) => server.close(resolve));
  return JSON.parse(JSON.stringify(seen).replace(/:\d{4,5}\b/g, ':PORT'));
};

const echo = async (request, response) => {
  const { method, url, headers } = request;
  const body = String(Buffer.concat(await request.toArray()));
  delete headers.host;
  headers['user-agent'] &&= 'somebody';
  response.setHeader('Content-Type', 'application/json');
  response.end(
    JSON.stringify({ method, url, headers, body: body.replaceAll(/formdata-undici-\d+/g, 'BORDER') }),
  );
};

show({
  'what is sent': withServer(echo, async (url) => {
    const form = new FormData();
    form.set('field', 'value');
    form.set('file', new Blob(['text'], { type: 'text/plain' }), 'a.txt');
    const all = [];
    for (const body of [
      'text',
      new URLSearchParams({ a: 'b c' }),
      new Uint8Array([65, 66]),
      new Blob(['blob']),
      form,
    ]) {
      const { headers, body: sent } = await (await fetch(url, { method: 'POST', body })).json();
      headers['content-type'] &&= headers['content-type'].replace(/undici-\d+/, 'undici');
      all.push([headers, sent]);
    }
    return all;
  }),
  'other hosts and ways': withServer(
    (request, response) => {
      const status = Number(request.url.slice(1)) || 200;
      response.writeHead(status, status === 200 ? {} : { Location: '/' }).end(request.method);
    },
    async (url) => {
      const seen = [];
      for (const status of [301, 303, 307]) {
        const response = await fetch(`${url}/${status}`, { method: 'POST', body: 'x' });
        seen.push([response.redirected, response.url, response.status, await response.text()]);
      }
      seen.push((await fetch(`${url}/302`, { redirect: 'manual' })).status);
      seen.push(await outcome(fetch(`${url}/302`, { redirect: 'error' })));
      return seen;
    },
  ),
  'a redirection without an end': withServer(
    (_, response) => response.writeHead(302, { Location: '/' }).end(),
    (url) => outcome(fetch(url)),
  ),
  'nobody there': async () => {
    const server = http.createServer().listen(0, '127.0.0.1');
    await once(server, 'listening');
    const { port } = server.address();
    server.close();
    await once(server, 'close');
    return outcome(fetch(`http://127.0.0.1:${port}`));
  },
  'a server that breaks off': withServer(
    ({ socket, url }, response) => {
      if (url === '/') return socket.destroy();
      response.writeHead(200, { 'Content-Length': 9 }).write('half');
      setTimeout(() => socket.destroy(), 10);
    },
    async (url) => [await outcome(fetch(url)), await outcome((await fetch(`${url}/half`)).text())],
  ),
  'a caller that waits no longer': withServer(
    (request, response) => {
      response.write('some');
      request.on('error', () => {});
    },
    async (url) => {
      const controller = new AbortController();
      const response = await fetch(url, { signal: controller.signal });
      controller.abort(new Error('own reason'));
      return [
        await outcome(response.text()),
        await outcome(fetch(url, { signal: AbortSignal.abort() })),
        await outcome(fetch(url, { signal: AbortSignal.timeout(50) }).then((slow) => slow.text())),
      ];
    },
  ),
  'what comes in pieces': withServer(
    (_, response) => {
      response.write('one');
      setTimeout(() => response.end('two'), 20);
    },
    async (url) => {
      const pieces = [];
      for await (const piece of (await fetch(url)).body) pieces.push(Buffer.from(piece).toString());
      return pieces;
    },
  ),
  'connections that are used again': withServer(
    ({ socket }, response) => response.end(String((socket.count = (socket.count ?? 0) + 1))),
    async (url) => {
      const seen = [];
      for (let i = 0; i < 3; i++) seen.push(await (await fetch(url)).text());
      return seen;
    },
  ),
  mistakes: async () => [
    await outcome(fetch('/path')),
    await outcome(fetch('nothing:here')),
    await outcome(fetch('data:text/plain,hello%20there').then((response) => response.text())),
    tried(() => new Request('http://localhost', { method: 'GET', body: 'x' })),
    await outcome(new Response('{').json()),
    tried(() => new Response('', { status: 99 })),
    tried(() => new Headers({ 'a b': 'c' })),
  ],
  'names of this machine': async () => [
    await outcome(dns.promises.lookup('localhost', { family: 4 })),
    await outcome(dns.promises.lookup('127.0.0.1')),
    await outcome(dns.promises.lookup('::1', { all: true })),
    await outcome(dns.promises.lookup('')).then((answer) => answer),
    tried(() => dns.lookup('localhost', { family: 7 }, () => {})),
    tried(() => dns.lookup('localhost')),
    tried(() => dns.lookupService('nowhere', 80, () => {})),
    tried(() => dns.setServers(['nonsense'])),
    dns.getDefaultResultOrder(),
  ],
});
