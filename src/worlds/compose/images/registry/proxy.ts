import { once } from 'node:events';
import { type IncomingMessage, request as requestPlain } from 'node:http';
import { request } from 'node:https';
import type { Socket } from 'node:net';
import { Readable } from 'node:stream';
import { connect } from 'node:tls';
import { RegistryError } from './registry-error.ts';

/** Asks a server as `fetch` does, which knows nothing of `HTTPS_PROXY` in many versions of Node. */
export async function fetchByProxy(url: URL, options: RequestInit): Promise<Response> {
  const proxy = proxyFor(url);
  return proxy === null ? fetch(url, options) : fetchThrough(proxy, url, options);
}

/** The proxy that leads to a server, as `HTTPS_PROXY` and `NO_PROXY` say; null: none. What is not encrypted stays on this network, and needs none. */
export function proxyFor(url: URL, env: NodeJS.ProcessEnv = process.env): URL | null {
  const proxy = env.HTTPS_PROXY || env.https_proxy || env.ALL_PROXY || env.all_proxy || '';
  if (proxy === '' || url.protocol !== 'https:') return null;
  const direct = (env.NO_PROXY || env.no_proxy || '').split(/[\s,]+/).filter(Boolean);
  const isDirect = direct.some((entry) => {
    const [, name = '', port] = /^\*?\.?(.*?)(?::(\d+))?$/.exec(entry) ?? [];
    const isHost = name === '' || url.hostname === name || url.hostname.endsWith(`.${name}`);
    return isHost && (port === undefined || port === (url.port || '443'));
  });
  return isDirect ? null : new URL(proxy.includes('://') ? proxy : `http://${proxy}`);
}

async function fetchThrough(proxy: URL, url: URL, { method = 'GET', headers, body, redirect }: RequestInit) {
  const socket = await tunnel(proxy, url);
  const sent = new Headers(headers);
  if (body instanceof URLSearchParams) sent.set('content-type', 'application/x-www-form-urlencoded');
  const asking = request(url, {
    method,
    headers: Object.fromEntries(sent),
    agent: false,
    createConnection: () => connect({ socket, servername: url.hostname }),
  });
  asking.end(body?.toString());
  const [answer] = (await once(asking, 'response')) as [IncomingMessage];
  // A connection that breaks now also fails the answer, where it is read.
  asking.on('error', () => {});
  const status = answer.statusCode!;
  if (redirect === 'error' && status >= 300 && status < 400) throw new Error('unexpected redirect');
  const hasBody = status !== 204 && status !== 304;
  const received = Object.entries(answer.headers).map(([name, value]): [string, string] => [
    name,
    String(value),
  ]);
  return new Response(hasBody ? (Readable.toWeb(answer) as ReadableStream) : null, {
    status,
    statusText: answer.statusMessage ?? '',
    headers: received,
  });
}

/** Has a proxy connect to a server. Rejects with a `RegistryError`. */
async function tunnel(proxy: URL, url: URL): Promise<Socket> {
  const where = `the proxy ${proxy.host}`;
  if (!/^https?:$/.test(proxy.protocol))
    throw new RegistryError(
      `${where}: ${proxy.protocol.slice(0, -1)} is not supported; pull the image with Docker`,
    );
  const target = `${url.hostname}:${url.port || 443}`;
  const account = [proxy.username, proxy.password].map(decodeURIComponent).join(':');
  const asking = (proxy.protocol === 'https:' ? request : requestPlain)(proxy, {
    method: 'CONNECT',
    path: target,
    agent: false,
    headers: {
      host: target,
      ...(account !== ':' && { 'proxy-authorization': `Basic ${Buffer.from(account).toString('base64')}` }),
    },
  });
  asking.end();
  const [answer, socket] = (await once(asking, 'connect').catch((cause: Error) => {
    throw new RegistryError(`${where} can't be reached: ${cause.message}`, { cause });
  })) as [IncomingMessage, Socket];
  if (answer.statusCode === 200) return socket;
  socket.destroy();
  throw new RegistryError(`${where} refuses ${target}: ${answer.statusCode} ${answer.statusMessage}`);
}
