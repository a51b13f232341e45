import type { Undici } from './undici.ts';

type Fields = Readonly<Record<string, string>>;

/** A valid call of `fetch` for which the Fetch standard only adds default headers. */
export interface PlainRequest {
  readonly url: URL;
  readonly method: string;
  readonly body: string | null;
  readonly signal: AbortSignal | null;
  /** The caller's headers. */
  readonly headers: Fields;
}

const OPTIONS: ReadonlySet<string> = new Set(['method', 'body', 'headers', 'signal']);
const METHODS: ReadonlySet<string> = new Set(['GET', 'POST', 'PUT', 'PATCH', 'DELETE']);

/** Printable ASCII without credentials, a fragment or an empty query. */
const PLAIN_URL = /^[!"$-?A-~]+(?<!\?)$/;
const PLAIN_NAME = /^[a-z][\w-]*$/i;
const PLAIN_VALUE = /^(?! )[ -~]+(?<! )$/;

/** The headers that `fetch` replaces, or that make it add further headers. */
const SPECIAL_NAME = /^(content-length$|host$|range$|if-|sec-)/i;

/** Most clients use few URLs. The objects can be shared, because no caller of `fetch` sees them. */
const parsedUrls = new Map<string, URL | null>();
const MAX_PARSED_URLS = 1_000;

/** Copies the arguments of `fetch`. Returns null if they are unusual or invalid. */
export function plainRequest(undici: Undici, input: unknown, init: unknown = {}): PlainRequest | null {
  if (!isRecord(init)) return null;
  for (const name in init) if (!OPTIONS.has(name)) return null;
  const { method = 'GET', body = null, signal = null, headers = {} } = init;
  if (typeof method !== 'string' || !METHODS.has(method) || !arePlainHeaders(headers)) return null;
  if (body !== null && (typeof body !== 'string' || method === 'GET')) return null;
  if (signal !== null && (!(signal instanceof AbortSignal) || signal.aborted)) return null;
  const url = plainUrl(undici, input instanceof URL ? input.href : input);
  return url && { url, method, body, signal, headers: { ...headers } };
}

/** Parses an `http:` URL. Returns null if it is unusual or invalid. */
export function plainUrl(undici: Undici, text: unknown, base?: URL): URL | null {
  if (typeof text !== 'string') return null;
  if (!text.startsWith('http://')) return parseUrl(undici, text, base);
  if (parsedUrls.size > MAX_PARSED_URLS) parsedUrls.clear();
  if (!parsedUrls.has(text)) parsedUrls.set(text, parseUrl(undici, text));
  return parsedUrls.get(text) ?? null;
}

function parseUrl(undici: Undici, text: string, base?: URL): URL | null {
  if (!PLAIN_URL.test(text)) return null;
  try {
    const url = new URL(text, base);
    return url.protocol === 'http:' && undici.requestBadPort({ urlList: [url] }) === 'allowed' ? url : null;
  } catch {
    return null;
  }
}

/** Returns the options that undici's `fetch` would pass to the dispatcher, to send the request to `url`. */
export function dispatchOptions(undici: Undici, request: PlainRequest, url: URL): object {
  const { method, body } = request;
  const headers = headersOf(undici, request, url);
  const bytes = body === null ? null : Buffer.from(body);
  if (bytes !== null || method === 'POST' || method === 'PUT')
    headers['content-length'] = `${bytes?.length ?? 0}`;
  // The dispatcher writes an iterable in a microtask, like the stream of undici's `fetch`. It would write a buffer at once.
  const chunks = bytes && [bytes];
  return {
    path: url.pathname + url.search,
    origin: url.origin,
    method,
    body: chunks,
    headers,
    maxRedirections: 0,
  };
}

/** Returns what undici would write to the connection. A DELETE must have no body. */
export function requestText(undici: Undici, request: PlainRequest, url: URL): string {
  const { method, body } = request;
  const headers = headersOf(undici, request, url);
  let text = `${method} ${url.pathname}${url.search} HTTP/1.1\r\nhost: ${url.host}\r\nconnection: keep-alive\r\n`;
  for (const name of Object.keys(headers)) text += `${name}: ${headers[name]}\r\n`;
  if (method === 'GET' || method === 'DELETE') return `${text}\r\n`;
  return `${text}content-length: ${Buffer.byteLength(body ?? '')}\r\n\r\n${body ?? ''}`;
}

/** The caller's headers and those that `fetch` adds, except for the length. */
function headersOf(undici: Undici, { body, headers: own }: PlainRequest, url: URL): Record<string, string> {
  const names = Object.keys(own).map((name) => name.toLowerCase());
  const headers = { ...own };
  const add = (name: string, value: string): void => {
    if (!names.includes(name)) headers[name] = value;
  };
  if (body !== null) add('content-type', 'text/plain;charset=UTF-8');
  add('accept', '*/*');
  add('accept-language', '*');
  undici.appendFetchMetadata({ mode: 'cors', urlList: [url], headersList: { set: add } });
  add('user-agent', 'node');
  add('accept-encoding', 'gzip, deflate');
  return headers;
}

function arePlainHeaders(headers: unknown): headers is Fields {
  if (!isRecord(headers)) return false;
  const seen: string[] = [];
  for (const name of Reflect.ownKeys(headers)) {
    if (typeof name !== 'string' || !PLAIN_NAME.test(name) || SPECIAL_NAME.test(name)) return false;
    const value = headers[name];
    if (typeof value !== 'string' || !PLAIN_VALUE.test(value) || seen.includes(name.toLowerCase()))
      return false;
    seen.push(name.toLowerCase());
  }
  return true;
}

function isRecord(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === 'object' && value !== null && Object.getPrototypeOf(value) === Object.prototype;
}
