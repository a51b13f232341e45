import { createHash, type Hash } from 'node:crypto';
import { brotliDecompressSync, unzipSync } from 'node:zlib';

/** A request or a response of HTTP/1. All text is Latin-1, so that it keeps its bytes. */
export interface HttpMessage {
  /** The first line, as in `GET / HTTP/1.1`. */
  readonly line: string;
  readonly headers: readonly (readonly [name: string, value: string])[];
  /** Without its chunked transfer encoding. */
  body: string;
  /** The size of the body in bytes. It exceeds the length of `body` if that was truncated. */
  size: number;
  /** The hash of the part of the body that was cut off, if the listener has asked for it. */
  rest?: Hash;
}

export interface HttpListener {
  /** Called after the headers. Returns false if the message has no body whatever they say, as in the response to `HEAD`. */
  onHead?(message: HttpMessage): boolean | undefined;
  onMessage(message: HttpMessage): void;
  /** Called once if the data is not HTTP, or no longer is. */
  onOther?(): void;
  readonly hashesRest?: true;
}

const MAX_HEAD = 65_536;
const START = /^(?:HTTP\/1\.[01] \d{3}|[A-Z][A-Z-]{2,19} [!-~]+ HTTP\/1\.[01]$)/;

/** Splits one direction of a connection into HTTP messages. It stops at anything else, such as TLS or a WebSocket. */
export class HttpReader {
  private readonly listener: HttpListener;
  private readonly maxBody: number;
  private state: 'head' | 'body' | 'size' | 'chunk' | 'trailer' | 'stopped' = 'head';
  private text = '';
  private message!: HttpMessage;
  /** The missing bytes of the body or of its current chunk. Infinite if the body ends with the connection. */
  private remaining = 0;

  constructor(listener: HttpListener, maxBody: number) {
    this.listener = listener;
    this.maxBody = maxBody;
  }

  push({ buffer, byteOffset, byteLength }: Uint8Array): void {
    if (this.state === 'stopped') return;
    this.text += Buffer.from(buffer, byteOffset, byteLength).toString('latin1');
    while (this.text !== '' && this.advance());
  }

  /** Called when the sender has closed the connection. */
  end(): void {
    if (this.state === 'body' && this.remaining === Number.POSITIVE_INFINITY) this.finish();
    this.stop();
  }

  private reject(): false {
    this.listener.onOther?.();
    return this.stop();
  }

  stop(): false {
    this.state = 'stopped';
    this.text = '';
    return false;
  }

  /** Consumes one part of a message. Returns false if more data is needed. */
  private advance(): boolean {
    if (this.state === 'body' || this.state === 'chunk') return this.readBody();
    if (this.state === 'head' && !/^[A-Z]/.test(this.text)) return this.reject();
    const separator = this.state === 'head' ? '\r\n\r\n' : '\r\n';
    const end = this.text.indexOf(separator);
    if (end < 0) return this.text.length > MAX_HEAD && this.reject();
    const part = this.text.slice(0, end);
    this.text = this.text.slice(end + separator.length);
    if (this.state === 'head') return this.readHead(part);
    if (this.state === 'trailer') return part !== '' || this.finish();
    // Each chunk ends with an empty line.
    if (part === '') return true;
    this.remaining = Number.parseInt(part, 16);
    this.state = this.remaining > 0 ? 'chunk' : 'trailer';
    return this.remaining >= 0 || this.reject();
  }

  private readHead(head: string): boolean {
    const [line = '', ...fields] = head.split('\r\n');
    if (!START.test(line)) return this.reject();
    const headers = fields.map((field) => /^([^:]*):?[ \t]*(.*)/s.exec(field)!.slice(1) as [string, string]);
    const message = { line, headers, body: '', size: 0 };
    const status = statusOf(message);
    if (status < 200 && status !== 101) return true;
    this.message = message;
    if (this.listener.onHead?.(message) === false || [101, 204, 304].includes(status)) return this.finish();
    const length = headerOf(message, 'content-length');
    this.remaining = Number(length ?? (Number.isNaN(status) ? 0 : Number.POSITIVE_INFINITY));
    this.state = /chunked/i.test(headerOf(message, 'transfer-encoding') ?? '') ? 'size' : 'body';
    return this.state === 'size' || this.remaining > 0 || this.finish();
  }

  private readBody(): boolean {
    const { message } = this;
    const part = this.text.slice(0, this.remaining);
    this.text = this.text.slice(part.length);
    this.remaining -= part.length;
    message.size += part.length;
    const room = this.maxBody - message.body.length;
    message.body += part.slice(0, room);
    if (part.length > room && this.listener.hashesRest)
      (message.rest ??= createHash('sha256')).update(part.slice(room), 'latin1');
    if (this.remaining > 0) return false;
    if (this.state === 'body') return this.finish();
    this.state = 'size';
    return true;
  }

  private finish(): boolean {
    this.state = 'head';
    this.listener.onMessage(this.message);
    return statusOf(this.message) !== 101 || this.reject();
  }
}

/** `name` must be in lower case. */
export function headerOf({ headers }: Pick<HttpMessage, 'headers'>, name: string): string | undefined {
  return headers.find(([field]) => field.toLowerCase() === name)?.[1];
}

/** NaN for a request. */
export function statusOf({ line }: HttpMessage): number {
  return Number(/^HTTP\/1\.[01] (\d{3})/.exec(line)?.[1]);
}

export function methodOf({ line }: Pick<HttpMessage, 'line'>): string {
  return line.slice(0, line.indexOf(' '));
}

/** The path and the query of a request. */
export function targetOf({ line }: Pick<HttpMessage, 'line'>): string {
  return line.split(' ')[1]!;
}

export function urlOf(request: Pick<HttpMessage, 'line' | 'headers'>): string {
  const target = targetOf(request);
  return target.startsWith('/') ? `http://${headerOf(request, 'host') ?? ''}${target}` : target;
}

/** Whether a request's method promises to change nothing (RFC 9110, 9.2.1, and WebDAV). */
export function isSafeMethod(method: string): boolean {
  return /^(GET|HEAD|OPTIONS|TRACE|PROPFIND|REPORT|SEARCH|QUERY)$/.test(method);
}

/** The body without its content encoding. Throws if it is truncated or damaged. */
export function decodedBody(message: HttpMessage): Buffer {
  const encoding = headerOf(message, 'content-encoding') ?? '';
  const raw = Buffer.from(message.body, 'latin1');
  const decode = /^br/i.test(encoding) ? brotliDecompressSync : /gzip|deflate/i.test(encoding) && unzipSync;
  return decode ? decode(raw, { maxOutputLength: 64 * raw.length + MAX_HEAD }) : raw;
}

/** Decodes a body to a JSON value, to text, or to a description of binary data. An empty body is null. */
export function contentOf(message: HttpMessage): unknown {
  const { body, size } = message;
  if (size === 0) return null;
  let text = '\0';
  try {
    text = decodedBody(message).toString();
    if (/^\s*[[{"]/.test(text) && size === body.length) return JSON.parse(text);
  } catch {
    // The body is truncated, or is not JSON after all.
  }
  if (/[\0\ufffd]/.test(text.slice(0, -1)) || text === '\0') return `${size} bytes`;
  return size === body.length ? text : `${text}… (${size} bytes)`;
}
