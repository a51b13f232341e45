import { type IncomingHttpHeaders, type RequestOptions, request } from 'node:http';
import { text } from 'node:stream/consumers';
import { type Nanos, SECOND } from '../../../core/world/nanos.ts';
import type { NodeSite, ProcessDeployment } from '../../../core/world/process-deployment.ts';

export interface Question extends Pick<RequestOptions, 'agent' | 'signal'> {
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
export function ask(url: string, { body, ...how }: Question = {}): Promise<Answer> {
  const posted = { method: 'POST', headers: { 'content-type': 'application/json' } };
  return new Promise((resolve, reject) => {
    const asked = request(url, { ...how, ...(body !== undefined && posted) }, (response) => {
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
