import type { Msg, NatsConnection } from '@nats-io/transport-node';
import { paddedJson } from '../shared/padding.ts';
import type { NodeLocation, NpmPackage } from '../toolkit.ts';

export const NATS: NpmPackage = { name: '@nats-io/transport-node', version: '3.5.0', oldest: '3.0.0' };

export const CLIENT_PORT = 4222;

/** The library's error message for a request that no subscriber has received. */
export const NO_RESPONDERS = /^no responders: /;

/** The connection timeout in ms. It is generous for a local network. */
const CONNECT_TIMEOUT = 3_000;

/** Connects to one server. The connection never reconnects or fails over to another server. */
export async function connect({ address }: NodeLocation): Promise<NatsConnection> {
  const nats = await import('@nats-io/transport-node');
  return nats.connect({
    servers: `${address}:${CLIENT_PORT}`,
    reconnect: false,
    ignoreClusterUpdates: true,
    timeout: CONNECT_TIMEOUT,
    noAsyncTraces: true,
  });
}

/** An error response from JetStream. */
export class JetStreamError extends Error {
  /** JetStream's error code. */
  readonly code: string;

  constructor({ err_code: code, description }: ErrorResponse) {
    super(`JetStream: ${description}`);
    this.code = String(code);
  }
}

interface ErrorResponse {
  readonly err_code: number;
  readonly description: string;
}

interface RequestOptions {
  readonly timeout: number;
  readonly headers?: Readonly<Record<string, string>> | undefined;
}

/**
 * Sends one JSON request and returns the JSON response. The JetStream API consists only of such requests. The library's
 * JetStream layer is not used, because it retries automatically.
 */
export async function ask<T>(
  connection: NatsConnection,
  subject: string,
  request: unknown,
  { headers = {}, padding = 0, timeout }: RequestOptions & { readonly padding?: number },
): Promise<T> {
  return responseIn(await send(connection, subject, paddedJson(request, padding), { timeout, headers }));
}

/** Sends one request. Without `headers`, the message has no header block at all. */
export async function send(
  connection: NatsConnection,
  subject: string,
  payload: string,
  { timeout, headers }: RequestOptions,
): Promise<Msg> {
  const messageHeaders = (await import('@nats-io/transport-node')).headers();
  for (const [name, value] of Object.entries(headers ?? {})) messageHeaders.set(name, value);
  return connection.request(subject, payload, { timeout, ...(headers && { headers: messageHeaders }) });
}

/** Parses a JSON response of JetStream. Throws a `JetStreamError` if it is an error. */
export function responseIn<T>(message: Msg): T {
  const response = message.json<T & { readonly error?: ErrorResponse }>();
  if (response.error !== undefined) throw new JetStreamError(response.error);
  return response;
}
