import { Agent, type Dispatcher, errors, ProxyAgent, RetryAgent, type RetryHandler, request } from 'undici';
import { certificatesFor } from './certificates.ts';
import { proxyFor } from './proxy.ts';
import { ProxyError, RegistryError } from './registry-error.ts';

/** Temporary failures are retried with exponential backoff, or after the time in `Retry-After`. A refused connection is not temporary. */
const RETRIES: RetryHandler.RetryOptions = {
  maxRetries: 4,
  minTimeout: 250,
  maxTimeout: 30_000,
  methods: ['GET', 'POST'],
  statusCodes: [408, 429, 500, 502, 503, 504],
  errorCodes: ['ECONNRESET', 'EPIPE', 'UND_ERR_SOCKET'],
};

export type Reply = Dispatcher.ResponseData;

export interface RequestOptions {
  readonly method?: 'GET' | 'POST';
  readonly headers?: Readonly<Record<string, string>>;
  readonly body?: string;
}

/** Sends the requests of one pull, and reuses their connections. Redirects are not followed. */
export class RegistryClient {
  private readonly dispatchers = new Map<string, Dispatcher>();

  /** Rejects with a `RegistryError` if a proxy rejects the request, or if all retries get an error status. */
  async send(url: URL, options: RequestOptions = {}): Promise<Reply> {
    const proxy = proxyFor(url);
    const dispatcher = this.dispatchers.get(url.origin) ?? newDispatcher(url, proxy);
    this.dispatchers.set(url.origin, dispatcher);
    try {
      return await request(url, { ...options, dispatcher });
    } catch (cause) {
      if (cause instanceof errors.RequestRetryError) {
        const advice =
          cause.statusCode === 429 ? ': its rate limit is reached; docker login may raise it' : '';
        throw new RegistryError(
          `${url.host} still returns ${cause.statusCode} after ${RETRIES.maxRetries} retries${advice}`,
          { cause },
        );
      }
      if (proxy === null) throw cause;
      const { message, syscall } = cause as NodeJS.ErrnoException;
      const [, status] = /^Proxy response \((\d+)\)/.exec(message) ?? [];
      if (status !== undefined)
        throw new ProxyError(
          `the proxy ${proxy.host} rejects the connection to ${url.host} with status ${status}`,
          { cause },
        );
      if (syscall === 'connect' || syscall === 'getaddrinfo')
        throw new ProxyError(`the proxy ${proxy.host} can't be reached: ${message}`, { cause });
      throw cause;
    }
  }

  async close(): Promise<void> {
    await Promise.all([...this.dispatchers.values()].map((dispatcher) => dispatcher.destroy()));
  }
}

/** The first value of a response header. */
export function headerOf({ headers }: Reply, name: string): string | undefined {
  return [headers[name]].flat()[0];
}

function newDispatcher({ host }: URL, proxy: URL | null): Dispatcher {
  const tls = certificatesFor(host);
  if (proxy === null) return new RetryAgent(new Agent({ connect: tls }), RETRIES);
  if (!/^https?:$/.test(proxy.protocol))
    throw new ProxyError(
      `the proxy ${proxy.host}: ${proxy.protocol.slice(0, -1)} is not supported; pull the image with Docker`,
    );
  const account = [proxy.username, proxy.password].map(decodeURIComponent).join(':');
  const token = account === ':' ? {} : { token: `Basic ${Buffer.from(account).toString('base64')}` };
  return new RetryAgent(new ProxyAgent({ uri: proxy.origin, requestTls: tls, ...token }), RETRIES);
}
