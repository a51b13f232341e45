// The thread that debuggers connect to. It keeps running while the run's thread is paused.
import { randomUUID } from 'node:crypto';
import { createServer, type IncomingMessage } from 'node:http';
import { type AddressInfo, isIP } from 'node:net';
import { parentPort, workerData } from 'node:worker_threads';
import { WebSocketServer } from 'ws';
import { EVENTS } from '../../core/determinism/thread-state.ts';
import { DebuggerSession } from './debugger-session.ts';
import { FirstStop } from './first-stop.ts';
import type { InspectionStatus, ServerMessage, ServerTask } from './messages.ts';

const { inspection, signs } = workerData as ServerTask;
const { host, port, title, url } = inspection;
const id = randomUUID();

// Keep the heartbeat going, so that a long pause is not reported as a hang.
setInterval(() => Atomics.add(signs, EVENTS, 1), 1_000);

const send = (message: ServerMessage) => parentPort!.postMessage(message);
const report = (news: InspectionStatus) => send({ news });

const firstStop = new FirstStop(
  inspection,
  (stops) => send({ stops }),
  () => report('stopped'),
);

/** The discovery endpoints, as in Node's own inspector. */
const PAGES: Readonly<Record<string, (authority: string) => unknown>> = {
  '/json/version': () => ({ Browser: `node.js/${process.version}`, 'Protocol-Version': '1.1' }),
  '/json/list': (authority) => [
    {
      description: 'a run of Momus',
      devtoolsFrontendUrl: `devtools://devtools/bundled/js_app.html?experiments=true&v8only=true&ws=${authority}/${id}`,
      id,
      title,
      type: 'node',
      url,
      webSocketDebuggerUrl: `ws://${authority}/${id}`,
    },
  ],
};

/** Whether the Host header is localhost or an IP address. This guards against DNS rebinding from a web page. */
function hasAllowedHost({ headers }: IncomingMessage): boolean {
  const name = (headers.host ?? '').replace(/:\d+$/, '').replace(/^\[(.*)\]$/, '$1');
  return name === 'localhost' || isIP(name) !== 0;
}

const server = createServer((request, response) => {
  const path = (request.url ?? '').replace(/\/$/, '');
  const page = PAGES[path === '/json' ? '/json/list' : path];
  if (page === undefined || !hasAllowedHost(request)) {
    response.writeHead(page === undefined ? 404 : 400).end();
    return;
  }
  response.setHeader('Content-Type', 'application/json; charset=UTF-8');
  response.end(JSON.stringify(page(request.headers.host!), null, 2));
});

const sockets = new WebSocketServer({ noServer: true });
sockets.shouldHandle = (request) => hasAllowedHost(request) && request.url === `/${id}`;

let debuggers = 0;
server.on('upgrade', (request, socket, head) =>
  sockets.handleUpgrade(request, socket, head, (connection) => {
    if (++debuggers === 1) report('attached');
    connection.on('close', () => --debuggers === 0 && report('detached'));
    // An error closes the connection anyway, and would be thrown if it had no listener.
    connection.on('error', () => {});
    new DebuggerSession(connection, firstStop);
  }),
);
server.on('error', ({ message }) => send({ refused: `--inspect: ${message}` }));
server.listen(port, host, () => {
  const { address, port: boundPort, family } = server.address() as AddressInfo;
  report({ listening: `${family === 'IPv6' ? `[${address}]` : address}:${boundPort}` });
});
