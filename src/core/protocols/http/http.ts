import { maskGenerated } from '../../world/sites.ts';
import { ANYTHING, type Call } from '../call.ts';
import type { Decoder, DecoderListener, Protocol } from '../protocol.ts';
import { comparableBody, loadHtmlParser, MAX_BODY } from './content.ts';
import {
  type HttpMessage,
  HttpReader,
  headerOf,
  isSafeMethod,
  methodOf,
  statusOf,
  targetOf,
} from './reader.ts';

/** HTTP/1. A request may touch any data of its server. */
export const HTTP: Protocol = {
  name: 'HTTP',
  opener: 'client',
  recognizes(head) {
    const text = head.toString('latin1', 0, 32);
    if (/^[A-Z][A-Z-]{2,19} (\/|https?:|\* HTTP\/1)/.test(text)) return true;
    return /^([A-Z][A-Z-]{0,19}( (h(t(t(ps?)?)?)?|\*[ HTP/]{0,6})?)?)?$/.test(text) ? undefined : false;
  },
  load: loadHtmlParser,
  decoder: (listener) => new HttpDecoder(listener),
};

/** A response body without data, which therefore answers no query. */
const ACKNOWLEDGEMENT = /^\s*(\{\}|ok)?\s*$/i;
const MAX_ACKNOWLEDGEMENT = 16;

/** A request, and its response once the server has responded. That may happen before the request is complete. */
interface Exchange {
  readonly request: HttpMessage;
  call?: Call;
  response?: HttpMessage;
}

class HttpDecoder implements Decoder {
  private readonly listener: DecoderListener;
  private readonly requests: HttpReader;
  private readonly responses: HttpReader;
  /** The exchanges without a response, oldest first. */
  private readonly pending: Exchange[] = [];
  private latest!: Exchange;

  constructor(listener: DecoderListener) {
    this.listener = listener;
    const onOther = () => {
      this.requests.stop();
      this.responses.stop();
      listener.onOpaque('it is not HTTP/1');
    };
    const onHead = (request: HttpMessage): undefined => void this.pending.push((this.latest = { request }));
    this.requests = new HttpReader(
      { onHead, onMessage: () => this.onRequest(), onOther, hashesRest: true },
      MAX_BODY,
    );
    this.responses = new HttpReader(
      { onHead: (head) => this.onResponse(head), onMessage() {}, onOther },
      MAX_ACKNOWLEDGEMENT,
    );
  }

  fromClient(bytes: Uint8Array): void {
    this.requests.push(bytes);
  }

  fromServer(bytes: Uint8Array): void {
    this.responses.push(bytes);
  }

  private onRequest(): void {
    const exchange = this.latest;
    const method = methodOf(exchange.request);
    // The query is left out, since it may contain credentials.
    const text = `${method} ${targetOf(exchange.request).split('?')[0]}`;
    const isRead = isSafeMethod(method);
    exchange.call = {
      text,
      pattern: maskGenerated(text),
      effect: isRead ? 'none' : 'write',
      reads: isRead ? [ANYTHING] : [],
      writes: isRead ? [] : [ANYTHING],
      locks: [],
    };
    this.listener.onCall(exchange.call);
    this.finish(exchange);
  }

  /** Returns whether the response may have a body. */
  private onResponse(response: HttpMessage): boolean {
    const exchange = this.pending.shift();
    if (exchange === undefined) return false;
    exchange.response = response;
    this.finish(exchange);
    return methodOf(exchange.request) !== 'HEAD';
  }

  private finish({ request, call, response }: Exchange): void {
    if (call === undefined || response === undefined) return;
    const status = statusOf(response);
    this.listener.onResult(call, status >= 400 ? { error: String(status) } : { text: String(status) });
    // 302 and 303 report the result of a form. The other redirects ask the client to send its request elsewhere.
    if (call.effect === 'none' || (status >= 300 && status !== 302 && status !== 303)) return;
    const method = methodOf(request);
    const content = { method, path: targetOf(request), body: comparableBody(request) };
    const key =
      request.headers.find(([name]) => /idempoten/i.test(name))?.[1] ??
      headerOf(request, 'paypal-request-id');
    const isIdempotent = method === 'PUT' || method === 'DELETE';
    this.listener.onDelivery({
      content,
      get mayBeQuery() {
        return method === 'POST' && key === undefined && hasData(response);
      },
      idempotencyKey: key ?? (isIdempotent ? JSON.stringify(content) : undefined),
      ...(isIdempotent &&
        key === undefined && {
          replaces: { resource: content.path, ...(method === 'PUT' && { fields: fieldsOf(content.body) }) },
        }),
    });
  }
}

/** Whether a response returns data, and does not report that something was created or accepted. */
function hasData(response: HttpMessage): boolean {
  const { body, size } = response;
  return statusOf(response) === 200 && (size > body.length || !ACKNOWLEDGEMENT.test(body));
}

/** Many APIs use PUT for partial updates, which do not replace each other. */
function fieldsOf(body: unknown): string {
  return typeof body === 'object' && !Array.isArray(body)
    ? Object.keys(body ?? {})
        .sort()
        .join()
    : '';
}
