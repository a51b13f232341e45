import { MAX_BODY } from '../../../../../core/protocols/http/content.ts';
import {
  contentOf,
  type HttpMessage,
  HttpReader,
  headerOf,
  isSafeMethod,
  methodOf,
  statusOf,
  targetOf,
} from '../../../../../core/protocols/http/reader.ts';
import type { StreamSocket } from '../../../../sim/sockets/stream-socket.ts';

/** A request that changes something on another host, such as a payment or an email. */
export interface OutgoingRequest {
  readonly to: string;
  /** The simulated Node.js process that sent it. */
  readonly sender: object | null;
  readonly content: unknown;
  /** Requests with the same key take effect once. */
  readonly idempotencyKey: string | undefined;
}

/** Watches a connection for the HTTP requests that its server accepts, and for emails. */
export function watchOutgoing(
  client: StreamSocket,
  server: StreamSocket,
  onAccepted: (request: OutgoingRequest) => void,
): void {
  const accept = (content: unknown, idempotencyKey?: string) =>
    onAccepted({ to: server.host.name, sender: client.owner, content, idempotencyKey });
  const pending: HttpMessage[] = [];
  const requests = new HttpReader(
    { onHead: (request) => void pending.push(request), onMessage() {} },
    MAX_BODY,
  );
  const onResponse = (response: HttpMessage): boolean => {
    const request = pending.shift();
    if (request === undefined) return false;
    const method = methodOf(request);
    if (isSafeMethod(method) || statusOf(response) >= 400) return method !== 'HEAD';
    const content = { method, path: targetOf(request), body: contentOf(request) };
    const key = request.headers.find(([name]) => /idempoten/i.test(name))?.[1];
    const isIdempotent = method === 'PUT' || method === 'DELETE';
    accept(
      content,
      key ?? headerOf(request, 'paypal-request-id') ?? (isIdempotent ? JSON.stringify(content) : undefined),
    );
    return true;
  };
  const responses = new HttpReader({ onHead: onResponse, onMessage() {} }, 0);
  let recipients: string[] = [];
  const readMail = (bytes: Uint8Array) => {
    const text = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength).toString('latin1');
    if (/^(MAIL FROM|RCPT TO):/i.test(text))
      recipients.push(...[...text.matchAll(/^RCPT TO: ?<(.*?)>/gim)].map(([, address]) => address!));
    if (recipients.length === 0 || !/(^|\r\n)\.\r\n$/.test(text)) return;
    accept({ method: 'SMTP', recipients });
    recipients = [];
  };
  server.addTap({
    onReceive(bytes) {
      requests.push(bytes);
      readMail(bytes);
    },
    onWrite: (bytes) => responses.push(bytes),
  });
}
