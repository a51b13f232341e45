import { randomBytes, timingSafeEqual } from 'node:crypto';
import { once } from 'node:events';
import { createServer, type Server, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { UsageError } from '../../core/errors/usage-error.ts';
import type { Store } from '../../store/store.ts';
import { servedLinks } from '../pages/links.ts';
import { problemPage } from '../pages/problem.ts';
import { isLocalRequest } from './local-request.ts';
import { NotFound, StorePages } from './store-pages.ts';

/** The address that the server listens on, which no other machine can reach. */
const LOOPBACK = '127.0.0.1';

/** The default port. It is fixed so that it can be forwarded in advance. If it is taken, a free port is used. */
export const DEFAULT_PORT = 4747;

/** Headers that stop other sites from embedding or reading these pages, and disable content-type sniffing. */
const HEADERS = {
  'content-type': 'text/html; charset=utf-8',
  'content-security-policy': "frame-ancestors 'none'",
  'cross-origin-resource-policy': 'same-origin',
  'cross-origin-opener-policy': 'same-origin',
  'x-content-type-options': 'nosniff',
  'referrer-policy': 'no-referrer',
  'cache-control': 'no-store',
};

export interface Served {
  /** The overview's URL, which ends with the token and a slash. */
  readonly url: string;
  close(): Promise<void>;
}

/**
 * Serves a store to browsers on this machine. `momus` is the command that the user runs Momus with. `port` defaults to
 * 4747, or else any free port. Throws a `UsageError` if an explicit port is taken.
 *
 * Every account can connect to a loopback port, so all paths begin with a random token, which relative links keep. A
 * cookie would leak it: browsers send cookies to every port of a host, including the ports of other accounts.
 */
export async function serveStore(store: Store, momus: string, port?: number): Promise<Served> {
  const pages = new StorePages(store, momus);
  const root = `/${randomBytes(16).toString('hex')}/`;
  const server = createServer((request, response) => {
    const refuse = (text: string) =>
      void response.writeHead(403, { ...HEADERS, 'content-type': 'text/plain' }).end(`${text}\n`);
    if (!isLocalRequest(request.headers)) refuse('only requests from this machine are allowed');
    else if (!hasPrefix(request.url!, root))
      refuse('open the full URL that momus serve printed; it changes with each start');
    else void handleRequest(request.method, request.url!.slice(root.length), response, pages, store.folder);
  });
  await listen(server, port);
  return {
    url: `http://${LOOPBACK}:${(server.address() as AddressInfo).port}${root}`,
    async close() {
      server.closeAllConnections();
      server.close();
      await once(server, 'close');
    },
  };
}

async function listen(server: Server, port: number | undefined): Promise<void> {
  try {
    server.listen(port ?? DEFAULT_PORT, LOOPBACK);
    await once(server, 'listening');
  } catch (cause) {
    const { code, message } = cause as NodeJS.ErrnoException;
    if (port !== undefined)
      throw new UsageError(
        `--port: can't listen on ${port}: ${code === 'EADDRINUSE' ? 'the port is in use' : message}`,
        {
          cause,
        },
      );
    server.listen(0, LOOPBACK);
    await once(server, 'listening');
  }
}

/** Compares in constant time, so that response times reveal nothing about `secret`. */
function hasPrefix(text: string, secret: string): boolean {
  const start = Buffer.from(text).subarray(0, secret.length);
  return start.length === secret.length && timingSafeEqual(start, Buffer.from(secret));
}

/** `path` is the part of the URL after the token. */
async function handleRequest(
  method: string | undefined,
  path: string,
  response: ServerResponse,
  pages: StorePages,
  store: string,
): Promise<void> {
  const respond = (status: number, page: string) => {
    response.writeHead(status, HEADERS).end(method === 'HEAD' ? undefined : page);
  };
  const site = { store, links: servedLinks(path.split('?')[0]!.split('/').length - 1) };
  const fail = (status: number, title: string, message: string) =>
    respond(status, problemPage(site, title, message));
  if (method !== 'GET' && method !== 'HEAD') return fail(405, 'This server is read-only', '');
  try {
    respond(200, await pages.page(new URL(`http://${LOOPBACK}/${path}`), site));
  } catch (error) {
    if (error instanceof NotFound) fail(404, 'Not found', error.message);
    else fail(500, "Can't be read", (error as Error).message);
  }
}
