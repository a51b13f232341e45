import { type IncomingHttpHeaders, request } from 'node:http';
import { text } from 'node:stream/consumers';
import { type Nanos, type NodeLocation, type ProcessDeployment, SECOND } from '../toolkit.ts';
import type { HttpPool } from './http-pool.ts';

export interface RequestOptions {
  /** The connections to use. A pool ignores `signal`: destroy the pool to abort its requests. */
  readonly agent?: HttpPool | undefined;
  readonly signal?: AbortSignal | undefined;
  /** The JSON body of a POST. Without a body, the request is a GET. */
  readonly body?: object;
}

export interface HttpResult {
  /** Whether the status is 2xx. */
  readonly ok: boolean;
  readonly status: number;
  readonly headers: IncomingHttpHeaders;
  readonly text: string;
}

/**
 * Sends an HTTP request. It avoids `fetch`, which takes several times the CPU time and would dominate a client's cost
 * in virtual time.
 */
export function ask(url: string, { body, agent, signal }: RequestOptions = {}): Promise<HttpResult> {
  if (agent !== undefined)
    return agent.request(url, body).then((response) => ({ ...response, ok: response.status < 300 }));
  const postOptions = { method: 'POST', headers: { 'content-type': 'application/json' } };
  return new Promise((resolve, reject) => {
    const outgoing = request(url, { signal, ...(body !== undefined && postOptions) }, (response) => {
      const { statusCode: status = 0, headers } = response;
      const ok = status >= 200 && status < 300;
      text(response).then((text) => resolve({ ok, status, headers, text }), reject);
    });
    outgoing.on('error', reject);
    outgoing.end(body && JSON.stringify(body));
  });
}

/** Reads a server's wall clock from the `Date` header of its HTTP responses. */
export function httpDate(url: (node: NodeLocation) => string): NonNullable<ProcessDeployment['wallClock']> {
  return { ask: async (node) => dateOf(await ask(url(node))), granularity: SECOND / 2 };
}

/** The time in a response's `Date` header. The header is rounded down to whole seconds, so this adds half a second. */
export function dateOf({ headers }: HttpResult): Nanos {
  return Date.parse(headers.date!) * 1e6 + SECOND / 2;
}
