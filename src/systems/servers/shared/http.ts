import { type Agent, type IncomingHttpHeaders, request } from 'node:http';
import { text } from 'node:stream/consumers';
import { type Nanos, type NodeSite, type ProcessDeployment, SECOND } from '../toolkit.ts';
import { HttpPool } from './http-pool.ts';

export interface Question {
  /** Its connections. A pool ignores `signal`: destroy it instead. */
  readonly agent?: Agent | HttpPool | undefined;
  readonly signal?: AbortSignal | undefined;
  /** Sent by POST, as JSON. Absent: it is a GET. */
  readonly body?: object;
}

export interface Answer {
  /** Whether the status says that all went well. */
  readonly ok: boolean;
  readonly status: number;
  readonly headers: IncomingHttpHeaders;
  readonly text: string;
}

/** Asks a server. `fetch` would cost Node several times the work, which in virtual time is most of what a client does. */
export function ask(url: string, { body, agent, signal }: Question = {}): Promise<Answer> {
  if (agent instanceof HttpPool)
    return agent.request(url, body).then((response) => ({ ...response, ok: response.status < 300 }));
  const posted = { method: 'POST', headers: { 'content-type': 'application/json' } };
  return new Promise((resolve, reject) => {
    const asked = request(url, { agent, signal, ...(body !== undefined && posted) }, (response) => {
      const { statusCode: status = 0, headers } = response;
      const ok = status >= 200 && status < 300;
      text(response).then((text) => resolve({ ok, status, headers, text }), reject);
    });
    asked.on('error', reject);
    asked.end(body && JSON.stringify(body));
  });
}

/** The time that a server tells with each answer, in its `Date`. */
export function httpDate(url: (node: NodeSite) => string): NonNullable<ProcessDeployment['wallClock']> {
  return { ask: async (node) => dateOf(await ask(url(node))), granularity: SECOND / 2 };
}

/** In whole seconds, rounded down. */
export function dateOf({ headers }: Answer): Nanos {
  return Date.parse(headers.date!) * 1e6 + SECOND / 2;
}
