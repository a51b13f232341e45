import { once } from 'node:events';
import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { UsageError } from '../../core/errors/usage-error.ts';
import type { Store } from '../../store/store.ts';
import { isLocalRequest } from './local-request.ts';
import { problemPage } from './pages/problem.ts';
import { StorePages } from './store-pages.ts';

/** The address that the server listens on, which no other machine can reach. */
const LOOPBACK = '127.0.0.1';

/** The default port. It is fixed so that bookmarks and open tabs keep working. If it is taken, a free port is used. */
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
  readonly url: string;
  close(): Promise<void>;
}

/**
 * Serves a store to browsers on this machine. `momus` is the command that the user runs Momus with. `port` defaults to
 * 4747, or else any free port. Throws a `UsageError` if an explicit port is taken.
 */
export async function serveStore(store: Store, momus: string, port?: number): Promise<Served> {
  const pages = new StorePages(store, momus);
  const server = createServer(
    (request, response) => void handleRequest(request, response, pages, store.folder),
  );
  await listen(server, port);
  return {
    url: `http://${LOOPBACK}:${(server.address() as AddressInfo).port}/`,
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

async function handleRequest(
  { method, url, headers }: IncomingMessage,
  response: ServerResponse,
  pages: StorePages,
  store: string,
): Promise<void> {
  const respond = (status: number, page: string) => {
    response.writeHead(status, HEADERS).end(method === 'HEAD' ? undefined : page);
  };
  if (!isLocalRequest(headers))
    return void response
      .writeHead(403, { ...HEADERS, 'content-type': 'text/plain' })
      .end('only requests from this machine are allowed\n');
  if (method !== 'GET' && method !== 'HEAD')
    return respond(405, problemPage(store, 'This server is read-only', ''));
  try {
    const page = await pages.page(new URL(url!, `http://${LOOPBACK}`));
    if (page === undefined)
      respond(404, problemPage(store, 'Not found', 'The store has no run or campaign with that name.'));
    else respond(200, page);
  } catch (error) {
    respond(500, problemPage(store, "Can't be read", (error as Error).message));
  }
}
